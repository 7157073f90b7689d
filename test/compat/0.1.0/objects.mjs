// A fault kind and a workload in the form of 0.1.0.
class Nudge {
  #hasBegun = false;
  description = 'a nudge';
  targets = [];
  async begin() {
    this.#hasBegun = true;
  }
  async bit() {
    return { bit: this.#hasBegun, evidence: 'nudged' };
  }
  async end() {}
}

export const nudge = {
  kind: 'nudge',
  summary: 'changes nothing',
  exclusive: true,
  holds: 'process',
  prepare: () => new Nudge(),
};

const read = { f: 'read', key: 1, value: null };
const from = value => ({
  next: () => ({ kind: 'invoke', value: value % 2 ? read : { ...read, f: 'write', value }, next: from(value + 1) }),
  after: () => from(value),
});

export const workload = {
  name: 'lin-kv',
  summary: 'one register',
  functions: ['read', 'write'],
  model: 'cas-register',
  checkers: ['linearizable'],
  main: () => from(0),
  finalReads: () => [read],
};
