/**
 * What is asked of the simulated object of each model, and how its answers are changed. The objects are those of the tests.
 *
 * For `clear` objects, the values tell which operations belong together, as the monitors need it: every value is
 * written once, a counter changes by one amount, and so on. Other objects get few values, which collide.
 *
 * An object has three functions. `ask(process, serial)` returns a function name and an argument. `apply(f, input,
 * process)` returns the result, `blocked` or `refused`. `change(operation, operations)` changes an answer, and returns
 * whether it could.
 */
import { load } from '../../load.mjs';

const { kindOf } = await load('test/checker/linearizable/histories.ts');

/** The operation cannot take effect now. */
export const blocked = Symbol('blocked');
/** The operation did not take effect, and its failure is an observation. */
export const refused = Symbol('refused');

/** Each takes the random numbers, whether the object is clear, and its `apply`. It may return another `apply`. */
const clients = {
  register: registerClient,
  'cas-register': casClient,
  set: setClient,
  queue: itemsClient('enqueue', 'dequeue', valuesFor),
  stack: itemsClient('push', 'pop', valuesFor),
  'priority-queue': itemsClient('insert', 'remove-min', prioritiesFor),
  bag: itemsClient('put', 'take', valuesFor),
  log: logClient,
  counter: counterClient,
  mutex: mutexClient,
  'unowned-mutex': unownedMutexClient,
  'fenced-mutex': fencedMutexClient,
  semaphore: semaphoreClient,
  kv: kvClient,
  'list-append': (random, _, apply) => transactionsClient(random, apply, 'append'),
  'rw-register': (random, _, apply) => transactionsClient(random, apply, 'w'),
};

export function objectFor(model, random, clear) {
  const object = kindOf(model).create(random.below);
  const apply = (f, input, process) => {
    const answer = object({ f, input }, process);
    if (answer === null) return blocked;
    return answer.outcome === 'fail' ? refused : answer.output;
  };
  return { apply, change: () => false, ...clients[model](random, clear, apply) };
}

const few = [null, 0, 1, 2];
const pick = (random, list) => list[random.below(list.length)];

/** A small value that collides with others, or a unique one. */
function valuesFor(random, clear) {
  return serial => (clear || random.below(4) === 0 ? 10 + serial : random.below(3));
}

/** For a register, the initial value can be written too. */
function registerValuesFor(random, clear) {
  const value = valuesFor(random, clear);
  return serial => (!clear && random.below(8) === 0 ? null : value(serial));
}

/** A value that one of the operations wrote, or another one. */
function otherValue(random, operations) {
  const { input } = pick(random, operations);
  if (random.below(8) < 2 || input === null) return pick(random, few);
  return Array.isArray(input) ? pick(random, input) : input;
}

/** Changes the result. Returns false if it is the same as before. */
function giveOutput(operation, output) {
  if (JSON.stringify(operation.output) === JSON.stringify(output)) return false;
  operation.output = output;
  return true;
}

function registerClient(random, clear) {
  const value = registerValuesFor(random, clear);
  return {
    ask: (_, serial) => (random.below(2) === 0 ? ['read', null] : ['write', value(serial)]),
    change: (operation, operations) => operation.f === 'read' && giveOutput(operation, otherValue(random, operations)),
  };
}

function casClient(random, clear, apply) {
  const value = registerValuesFor(random, clear);
  const made = [null];
  const ask = serial => {
    const roll = random.below(8);
    if (roll < 3) return ['read', null];
    const to = value(serial);
    if (roll < 5) return ['write', to];
    const from = random.below(4) > 0 ? apply('read') : pick(random, clear ? made : few);
    return ['cas', [from, to]];
  };
  return {
    ask(_, serial) {
      const [f, input] = ask(serial);
      if (f !== 'read') made.push(f === 'write' ? input : input[1]);
      return [f, input];
    },
    change(operation, operations) {
      if (operation.f === 'read') return giveOutput(operation, otherValue(random, operations));
      if (operation.f === 'write') return false;
      const wasRefused = operation.outcome === 'fail';
      operation.outcome = wasRefused ? 'ok' : 'fail';
      operation.output = wasRefused ? undefined : 'refused';
      return true;
    },
  };
}

/** A clear set is never read as a whole, or nothing is removed from it. */
function setClient(random, clear, apply) {
  const functions = !clear
    ? ['add', 'add', 'remove', 'contains', 'read', 'read']
    : random.below(2) === 0
      ? ['add', 'add', 'contains', 'read', 'read']
      : ['add', 'add', 'remove', 'contains', 'contains'];
  return {
    ask() {
      const f = pick(random, functions);
      return [f, f === 'read' ? null : random.below(3)];
    },
    apply(f, input) {
      const result = apply(f, input);
      // Changes do not say whether they changed the set.
      return f === 'add' || f === 'remove' ? undefined : result;
    },
    change(operation) {
      if (operation.f === 'contains') return giveOutput(operation, !operation.output);
      if (operation.f !== 'read') return false;
      const changed = random.below(4);
      const others = operation.output.filter(element => element !== changed);
      return giveOutput(operation, others.length < operation.output.length ? others : [...others, changed]);
    },
  };
}

function itemsClient(insert, remove, values) {
  return (random, clear) => {
    const value = values(random, clear);
    return {
      ask: (_, serial) => (random.below(2) === 0 ? [remove, null] : [insert, value(serial)]),
      change(operation, operations) {
        if (operation.f !== remove) return false;
        const { input } = pick(random, operations);
        return giveOutput(operation, input === null && random.below(4) === 0 ? 7 : input);
      },
    };
  };
}

/** Values are numbers, or pairs of which some have the same priority. */
function prioritiesFor(random, clear) {
  const inPairs = random.below(2) === 0;
  return serial => {
    if (!clear) return inPairs ? [random.below(2), random.below(2)] : random.below(4);
    return inPairs ? [random.below(3), serial] : 16 * random.below(4) + serial;
  };
}

function logClient(random, clear, apply) {
  const value = valuesFor(random, clear);
  const tells = random.below(4) > 0;
  return {
    ask: (_, serial) => (random.below(5) < 2 ? ['read', null] : ['append', value(serial)]),
    apply(f, input) {
      const result = apply(f, input);
      return f === 'read' || tells ? result : undefined;
    },
    change(operation, operations) {
      const { f, output } = operation;
      if (f === 'append') return giveOutput(operation, pick(random, [...few, 3]));
      const place = random.below(output.length + 1);
      const roll = random.below(3);
      if (roll === 0) return giveOutput(operation, output.toSpliced(place, 0, otherValue(random, operations)));
      if (roll === 1) return giveOutput(operation, output.toSpliced(place, 1));
      return giveOutput(operation, output.toSpliced(place, 2, ...output.slice(place, place + 2).toReversed()));
    },
  };
}

function counterClient(random, clear) {
  const amount = random.below(4) - 1;
  const changes =
    amount === 1
      ? [
          ['increment', null],
          ['add', 1],
        ]
      : amount === -1
        ? [
            ['decrement', null],
            ['add', -1],
          ]
        : [['add', 2 * amount]];
  const anyChange = () =>
    pick(random, [
      ['increment', null],
      ['decrement', null],
      ['add', random.below(4) - 1],
    ]);
  return {
    ask() {
      if (random.below(5) < 2) return ['read', null];
      return clear ? pick(random, changes) : anyChange();
    },
    change: operation =>
      operation.f === 'read' && giveOutput(operation, operation.output + pick(random, [-2, -1, 1, 2, 0.5])),
  };
}

/** Keeps the processes that hold a lock, so that clients mostly ask for what is possible. */
function watched(apply) {
  const holders = [];
  return {
    holders,
    apply(f, input, process) {
      const result = apply(f, input, process);
      if (result === blocked) return blocked;
      // Where anybody may release the lock, the process is not found, and the last holder goes.
      if (f === 'release') holders.splice(holders.indexOf(process), 1);
      else holders.push(process);
      return result;
    },
  };
}

function mutexClient(random, _, apply) {
  const lock = watched(apply);
  return {
    ...lock,
    ask: process => [random.below(8) > 0 === lock.holders.includes(process) ? 'release' : 'acquire', null],
  };
}

function unownedMutexClient(random, _, apply) {
  const lock = watched(apply);
  return { ...lock, ask: () => [random.below(8) > 0 === lock.holders.length > 0 ? 'release' : 'acquire', null] };
}

function fencedMutexClient(random, clear, apply) {
  return {
    ...mutexClient(random, clear, apply),
    change: operation =>
      operation.f === 'acquire' && giveOutput(operation, pick(random, [null, '1', 0, 1, 2, 3, 4, 5, 6, 1.5])),
  };
}

/** If it is not clear, some clients name another number of permits. */
function semaphoreClient(random, clear, apply) {
  const permits = 1 + random.below(3);
  const lock = watched(apply);
  return {
    ...lock,
    ask(process) {
      if (random.below(8) < (lock.holders.includes(process) ? 5 : 1)) return ['release', null];
      return ['acquire', clear || random.below(4) > 0 ? permits : 1 + random.below(3)];
    },
  };
}

function kvClient(random) {
  const texts = ['', 'a', 'b', 'ab'];
  return {
    ask() {
      const f = pick(random, ['get', 'get', 'put', 'append', 'append']);
      return [f, f === 'get' ? null : pick(random, texts)];
    },
    change(operation) {
      if (operation.f !== 'get') return false;
      const place = random.below(operation.output.length + 1);
      const [head, tail] = [operation.output.slice(0, place), operation.output.slice(place)];
      return giveOutput(operation, pick(random, [head, tail, tail + head, `${head}a${tail}`, `${head}b${tail}`]));
    },
  };
}

/** Transactions of one or two accesses on two keys. */
function transactionsClient(random, apply, write) {
  /** All that was written, for stale answers. */
  const held = { x: [], y: [] };
  const resultOf = list => (write === 'append' ? list : (list.at(-1) ?? null));
  return {
    ask(_, serial) {
      const access = at => {
        const key = pick(random, ['x', 'y']);
        return random.below(2) === 0 ? ['r', key, null] : [write, key, 10 + serial * 2 + at];
      };
      return ['txn', random.below(2) === 0 ? [access(0)] : [access(0), access(1)]];
    },
    apply(txn, input) {
      for (const [f, key, value] of input) if (f === write) held[key].push(value);
      return apply(txn, input);
    },
    change(operation) {
      const read = operation.output.findIndex(([f]) => f === 'r');
      if (read < 0) return false;
      const [f, key] = operation.output[read];
      const stale = resultOf(held[key].slice(0, random.below(held[key].length + 1)));
      return giveOutput(operation, operation.output.with(read, [f, key, stale]));
    },
  };
}
