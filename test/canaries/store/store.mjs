/**
 * A replicated store with switchable bugs. The first node executes every request and logs the changes, and the other nodes forward to it.
 * It does all I/O through a `Machine` of the simulator, which `server.mjs` and `maelstrom.mjs` provide for real processes.
 */
const ok = value => ({ type: 'ok', value: structuredClone(value) });
const refused = { type: 'fail', value: 'refused' };
const synonyms = { get: 'read', put: 'write', remove: 'delete' };

/** The operations of each kind of store. `strikes(bug, value)` says whether that bug affects a request with this value. */
const interfaces = {
  keys: {
    read: ({ get, previous, strikes }, key) => ok(strikes('outdated-read', get(key)) ? previous(key) : get(key)),
    write: ({ set, strikes }, key, value) => ok(strikes('dropped-write', value) ? undefined : set(key, value)),
    delete: ({ get, set, strikes }, key) => ok(strikes('ignored-delete', get(key)) ? undefined : set(key, null)),
    scan({ get, strikes }, first) {
      const entries = Array.from({ length: 10 }, (_, at) => [first + at, get(first + at)]);
      const found = entries.filter(([key, value]) => value !== null && !strikes('skipping-scan', key / 1e6));
      const affects = bug => strikes(bug, first / 1e6);
      if (affects('overlong-scan')) found.push([first + 10, 1]);
      if (affects('inventing-scan') && get(first + 9) === null) found.push([first + 9, 666]);
      if (affects('repeating-scan')) found.push(...found.slice(-1));
      return ok(affects('reversed-scan') ? found.toReversed() : found);
    },
    batch({ set, strikes }, [key, second], value) {
      set(key, value);
      return ok(strikes('half-batch', key / 1e6) ? undefined : set(second, value));
    },
    cas({ get, set, strikes }, key, [from, to]) {
      const matches = JSON.stringify(get(key)) === JSON.stringify(from);
      if (!matches && !strikes('unconditional-cas', to)) return refused;
      return ok(from === null && strikes('dropped-create', to) ? undefined : set(key, to));
    },
  },
  set: {
    read: ({ keys }) => ok(keys()),
    add: ({ set, strikes }, _, element) => ok(strikes('dropped-add', element) ? undefined : set(element, true)),
  },
  counter: {
    read: ({ get }) => ok(get('total') ?? 0),
    add({ get, set, strikes }, _, delta) {
      set('adds', (get('adds') ?? 0) + 1);
      // The self-test and the control make fewer adds.
      const isDropped = delta > 0 && get('adds') < 50 && strikes('dropped-increment', get('adds') - 20);
      return ok(isDropped ? undefined : set('total', (get('total') ?? 0) + delta));
    },
  },
  transactions: {
    txn({ get, set, strikes }, _, steps) {
      const results = steps.map(([f, key, value], at) => {
        if (f === 'r') return [f, key, get(key)];
        if (at === 0 || !strikes('partial-commit', value)) set(key, [...(get(key) ?? []), value]);
        return [f, key, value];
      });
      return ok(results);
    },
  },
};

export class Store {
  values = new Map();
  previousValues = new Map();
  /** On the other nodes: the last response to a read of each key. */
  cache = new Map();
  waiting = new Map();
  chances = 0;

  constructor(machine, { kind, bug }) {
    this.machine = machine;
    this.leader = machine.peers.reduce((first, peer) => (peer < first ? peer : first), machine.id);
    this.operations = interfaces[kind];
    this.bug = bug;
    const log = machine.disk.read();
    this.hasRestarted = log.length > 0;
    this.recover(log.flat());
    this.isHung = this.hasRestarted && (bug === 'deadlock' || bug === 'slow-recovery');
    if (this.isHung && bug === 'slow-recovery') machine.after(14_000, () => (this.isHung = false));
    machine.disk.append([]);
    machine.disk.flush();
  }

  recover(changes) {
    if (this.bug === 'forgotten-log') return;
    for (const [key, value] of changes) this.values.set(key, value);
    if (this.bug === 'invented-record' && this.hasRestarted) this.values.set(777_000, true);
  }

  async request({ f: name, key, value }) {
    const f = synonyms[name] ?? name;
    const request = { f, key, value };
    const hasOtherSteps = f === 'txn' && value.some(([step]) => step !== 'r' && step !== 'append');
    if (!this.operations[f] || hasOtherSteps)
      return { type: 'fail', errorCode: 'not-supported', error: 'no such operation' };
    if (this.isHung) return new Promise(() => undefined);
    if (this.machine.id === this.leader) return this.execute(request);
    if (this.bug === 'detached-replica' && this.hasRestarted && f === 'read') return this.execute(request);

    const response = await this.forward(request);
    if (f === 'read') this.cache.set(key, response);
    return response;
  }

  forward(request) {
    const id = this.machine.random();
    this.machine.send(this.leader, { id, request });
    return new Promise(resolve => {
      this.waiting.set(id, resolve);
      const usesCache = this.bug === 'cached-reads' && request.f === 'read';
      // Responding soon keeps the clients of an isolated node busy.
      this.machine.after(300, () => {
        this.waiting.delete(id);
        resolve(
          usesCache ? (this.cache.get(request.key) ?? ok(null)) : { type: 'info', error: 'the leader is silent' },
        );
      });
    });
  }

  receive(from, { id, request, response }) {
    if (response) this.waiting.get(id)?.(response);
    else this.machine.send(from, { id, response: this.execute(request) });
  }

  execute({ f, key, value }) {
    if (this.bug === 'read-only' && this.hasRestarted && f !== 'read') return { type: 'fail', error: 'read-only' };
    const changes = [];
    const get = name => this.values.get(name) ?? null;
    const data = {
      get,
      keys: () => [...this.values.keys()],
      previous: name => (this.previousValues.has(name) ? this.previousValues.get(name) : get(name)),
      set: (name, next) => {
        this.previousValues.set(name, get(name));
        this.values.set(name, next);
        changes.push([name, next]);
      },
      // The self-test and the control use larger values. A wrong response there counts as a mistake in the client's description.
      strikes: (bug, number) => bug === this.bug && number >= 1 && number < 100 && ++this.chances % 2 === 1,
    };
    const response = this.operations[f](data, key, value);
    // Only the first read after a write may be outdated, so that no value looks lost.
    if (f === 'read') this.previousValues.delete(key);
    if (changes.length > 0) {
      this.machine.disk.append(changes);
      this.machine.disk.flush();
    }
    return response;
  }
}
