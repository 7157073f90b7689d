/**
 * The simulated process of one node. It hosts one toy program per `space`: the Raft store, or one replicated data type.
 *
 * As with the real toy processes, messages leave after the program has settled, a kill loses what was not flushed, and a paused
 * process finds its input waiting.
 */
const tickMs = 20;
const largestSkewMs = 1500;
/** Further messages are dropped, so that a mutant that multiplies messages cannot stall the benchmark. */
const mostMessagesPerTick = 200;

export class SimulatedNode {
  status = 'dead';
  pid = 0;
  #options;
  #programs = new Map();
  #disks = new Map();
  #inbox = [];
  #outbox = [];
  #sent = 0;
  #cancelTick = () => undefined;

  /** `spaces` maps the name of each space to its `workload` and `awakeUntilMs`, and may grow. */
  constructor(options) {
    this.#options = options;
  }

  start() {
    this.status = 'running';
    this.pid++;
    this.#tick();
  }

  kill() {
    this.status = 'dead';
    this.#cancelTick();
    this.#programs.clear();
    this.#inbox = [];
    this.#outbox = [];
    this.#options.onGone();
  }

  pause() {
    if (this.status !== 'running') return;
    this.status = 'paused';
    this.#cancelTick();
  }

  resume() {
    if (this.status !== 'paused') return;
    this.status = 'running';
    this.#tick();
    for (const message of this.#inbox.splice(0)) this.receive(message);
  }

  receive(message) {
    if (this.status === 'paused') this.#inbox.push(message);
    else this.#step(message.space, message);
  }

  #tick = () => {
    this.#sent = 0;
    this.#cancelTick = this.#options.clock.schedule(tickMs, this.#tick);
    const nowMs = this.#options.clock.now() / 1e6;
    for (const [space, { awakeUntilMs }] of this.#options.spaces) if (nowMs < awakeUntilMs) this.#step(space, null);
  };

  #step(space, message) {
    if (this.status !== 'running') return;
    const { id, code, send, onCrash } = this.#options;
    try {
      code.refuel();
      const program = this.#programs.get(space) ?? this.#boot(space);
      if (message) program.receive(message);
      else program.tick();
      program.settle();
    } catch (error) {
      this.kill();
      onCrash(`${id} exited with code 1: ${error.message}`);
    }
    if (this.#outbox.length === 0) return;
    for (const each of this.#outbox.splice(0)) if (this.#sent++ < mostMessagesPerTick) send(each);
  }

  #boot(space) {
    const { id, peers, code, store, spaces, clock, random } = this.#options;
    const disk = this.#disks.get(space) ?? [];
    const unflushed = [];
    const journal = {
      found: [...disk],
      append: record => unflushed.push(record),
      flush: () => unflushed.length > 0 && disk.push(...unflushed.splice(0)),
    };
    const bootedAt = clock.now();
    const skewMs = random.fork('skew').integer(-largestSkewMs, largestSkewMs);
    const options = {
      id,
      peers,
      journal,
      openJournal: () => journal,
      bugs: new Set(),
      random: random.fork(space),
      nowMs: () => (clock.now() - bootedAt) / 1e6,
      wallMs: () => Date.UTC(2027, 0) + Math.floor(clock.now() / 1e6) + skewMs,
      log() {},
      send: (dest, body) => this.#outbox.push({ src: id, dest, body, space }),
    };
    const program =
      store === 'raft' ? new code.RaftStore(options) : code.replicaFor(spaces.get(space).workload, options);
    this.#disks.set(space, disk);
    this.#programs.set(space, program);
    return program;
  }
}
