/**
 * Correct stores for the documented operations. Each returns `change(n)` and `read(n)`, which execute the nth operation and
 * return it. `flags` are further ways to check its histories, and `needs` is the flag without which imported ones are rejected.
 */
const op = (f, value, output, key = null) => ({ f, key, value, output: structuredClone(output), type: 'ok' });

const registers = (read, write, third) => () => {
  const values = {};
  return {
    read: n => op(read, null, values[n % 2] ?? null, n % 2),
    change(n) {
      const [key, before] = [n % 2, values[n % 2] ?? null];
      values[key] = n;
      if (!third || n % 3 > 0) return op(write, n, undefined, key);
      if (third === 'cas') return op(third, [before, n], undefined, key);
      if (third === 'swap') return op(third, n, before, key);
      delete values[key];
      return op(third, null, undefined, key);
    },
  };
};

const collection =
  ({ add, read = 'read', key, argument = n => n, result = all => all }) =>
  () => {
    const all = [];
    return {
      read: () => op(read, null, result(all), key),
      change(n) {
        all.push(n);
        return op(add, argument(n), undefined, key);
      },
    };
  };

const transactions =
  (write, { hasRanges = false } = {}) =>
  () => {
    const values = {};
    const get = key => ['r', key, values[key] ?? null];
    const select = () => [
      'select',
      { from: 0, to: 1 },
      [0, 1].filter(key => values[key]).map(key => [key, values[key]]),
    ];
    const txn = steps =>
      op(
        'txn',
        steps.map(([f, key, value]) => [f, key, f === write ? value : null]),
        steps,
      );
    return {
      read: () => txn(hasRanges ? [select()] : [get(0), get(1)]),
      change(n) {
        const steps = [get(n % 3), [write, n % 2, n]];
        values[n % 2] = write === 'w' ? n : [...(values[n % 2] ?? []), n];
        return txn(steps);
      },
    };
  };

const bank =
  ({ initial, hasMaps = false, hasDetails = true }) =>
  () => {
    const balances = [...initial];
    return {
      read: () =>
        hasMaps ? op('read', null, Object.fromEntries(balances.entries())) : op('read', [0, 1, 2], balances),
      change(n) {
        const transfer = { from: n < 5 ? 0 : n % 3, to: n < 5 ? 1 + (n % 2) : (n + 1) % 3, amount: n < 5 ? 3 + n : 2 };
        balances[transfer.from] -= transfer.amount;
        balances[transfer.to] += transfer.amount;
        if (!hasDetails) return op('transfer', null);
        return op('transfer', hasMaps ? transfer : Object.values(transfer));
      },
    };
  };

function kafka() {
  const log = [];
  return {
    read: () => op('poll', { 0: 0 }, { 0: [...log.entries()] }),
    change: n => op('send', n, log.push(n) - 1, '0'),
  };
}

function lock() {
  let token = null;
  const next = n => {
    const held = token;
    token = held ? null : n;
    return { ...(held ? op('release', held, undefined, 0) : op('acquire', null, n, 0)), process: (held ?? n) % 3 };
  };
  return { read: next, change: next };
}

function casCounter() {
  let count = 0;
  return { read: () => op('read', null, count), change: () => op('increment', null, ++count) };
}

const stateless = next => () => ({ read: next, change: next });
const sum = all => all.reduce((total, each) => total + each, 0);
const levels = (...names) => names.map(name => `--consistency ${name}`);
const isolation = levels('serializable', 'snapshot-isolation', 'read-committed', 'causal');
const bankFlags = ['--total 90', '--allow-negative', '-c bank'];

/** A name with a dot is a form that only other tools record. */
export const workloads = {
  'lin-kv': { open: registers('read', 'write', 'cas'), model: 'cas-register', flags: ['--initial 0', '--bail'] },
  'rw-kv': {
    open: registers('read', 'write'),
    model: 'cas-register',
    flags: levels('sequential', 'causal', 'eventual'),
  },
  'rw-kv.swap': { open: registers('get', 'set', 'swap') },
  'rw-kv.delete': { open: registers('get', 'put', 'delete'), flags: ['-m key-value'] },
  conflicts: { open: registers('read', 'write'), flags: ['-c last-write-wins'] },
  recreate: { open: registers('read', 'write', 'delete'), flags: ['-c read-back'] },
  'lww-map': { open: registers('get', 'put', 'remove'), flags: ['-c replicated-map'] },
  'g-set': { open: collection({ add: 'add' }), flags: ['-m set', '-c list-order', '-c convergence'] },
  broadcast: { open: collection({ add: 'broadcast' }) },
  'g-counter': { open: collection({ add: 'add', result: sum }), flags: ['-m counter', '-c counter-bounds'] },
  'cas-counter': { open: casCounter },
  'or-set': { needs: '-c replicated-set', open: collection({ add: 'add-element', read: 'read-elements', key: 0 }) },
  'mv-register': {
    needs: '-c siblings',
    open: collection({ add: 'assign', read: 'read-siblings', key: 0, result: all => all.slice(-1) }),
  },
  sequence: {
    needs: '-c replicated-list',
    open: collection({ add: 'insert-item', read: 'read-items', key: 0, argument: n => [n, n] }),
  },
  queue: {
    open: collection({ add: 'enqueue', read: 'dequeue', result: all => all.shift() ?? null }),
    needs: '-m queue',
  },
  'queue.drain': { open: collection({ add: 'enqueue', read: 'drain', result: all => all.splice(0) }) },
  'queue.stack': {
    open: collection({ add: 'push', read: 'pop', result: all => all.pop() ?? null }),
    needs: '-m stack',
  },
  'list-append': { open: transactions('append'), model: 'list-append', flags: isolation },
  'range-txn': { open: transactions('append', { hasRanges: true }), model: 'list-append' },
  'rw-register': { open: transactions('w'), model: 'rw-register', flags: isolation },
  bank: { open: bank({ initial: [0, 0, 0] }), flags: bankFlags },
  'bank.even': { open: bank({ initial: [30, 30, 30], hasMaps: true }), flags: bankFlags },
  'bank.uneven': { open: bank({ initial: [90, 0, 0], hasMaps: true }), flags: bankFlags },
  'bank.totals': { open: bank({ initial: [30, 30, 30], hasMaps: true, hasDetails: false }) },
  kafka: { needs: '-c kafka', open: kafka },
  lock: { open: lock, flags: ['-m fenced-mutex'] },
  echo: { open: stateless(n => op('echo', `text ${n}`, `text ${n}`)) },
  'unique-ids': { open: stateless(n => op('generate', null, n)) },
};

/** Twelve operations, of which some overlap, and then a final read of both keys by each of three processes. */
export function operationsOf({ open }, random) {
  const store = open();
  const kinds = [
    'change',
    'change',
    ...random.shuffle(Array.from({ length: 5 }, () => ['change', 'read']).flat()),
    ...Array(6).fill('read'),
  ];
  return kinds.map((kind, at) => {
    const operation = store[kind](at + 1);
    const overlaps = at < 11 && operation.process === undefined && random.chance(0.3);
    const call = 100 * (at + 1);
    return { process: at % 3, ...operation, kind, isFinal: at >= 12, call, return: call + (overlaps ? 130 : 50) };
  });
}
