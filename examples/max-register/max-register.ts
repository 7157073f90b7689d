/**
 * Everything of your own: a model, a workload, a checker, a store, and a fault that shows its bug.
 *
 * The store keeps the highest number that was ever written, but only in memory: it does not survive a restart. With Node
 * 22.18 or newer, which reads TypeScript:
 *
 *     npx ordeal run examples/max-register/ordeal.yaml
 */
import { type Checker, externalSystem, type FaultKind, generate, type Model, type Workload } from 'ordeal';

/** Each object says which module exports it, so that a saved plan finds it again and a worker can judge with it. */
const module = import.meta.url;

/** What the store would do if there were one copy of it and one client at a time. */
export const maxRegister: Model<number, number, number> = {
  module,
  name: 'max-register',
  functions: ['write', 'read'],
  initial: 0,
  step: (highest, { f, input, output }) => {
    if (f === 'write') return [Math.max(highest, input)];
    return output === highest ? [highest] : [];
  },
  stateKey: highest => highest,
  describe: {
    operation: ({ f, input, output }) => (f === 'write' ? `write ${input}` : `read -> ${output}`),
    state: highest => `the highest number is ${highest}`,
  },
};

/** What the clients ask: half of the operations are reads. */
export const highestNumber: Workload = {
  module,
  name: 'highest-number',
  summary: 'numbers are written; a read returns the highest of them',
  functions: maxRegister.functions,
  answers: 'other',
  model: maxRegister,
  checkers: ['linearizable'],
  main: ({ random }) =>
    generate(index => {
      const draw = random.fork(index);
      if (draw.chance(0.5)) return { f: 'read', key: null, value: null };
      return { f: 'write', key: null, value: draw.integer(1, 1_000) };
    }),
  finalReads: () => [{ f: 'read', key: null, value: null }],
};

/** A simpler question than linearizability: does a client ever read less than it has read before? */
export const neverShrinks: Checker = {
  module,
  name: 'never-shrinks',
  summary: 'no client reads less than it has read before',
  check(history) {
    const last = new Map<number, { id: number; value: number }>();
    let compared = 0;
    for (const { id, f, process, outcome, output } of history.operations) {
      if (f !== 'read' || outcome !== 'ok') continue;
      const [before, value] = [last.get(process), output as number];
      if (before && value < before.value) {
        const explanation = `process ${process} read ${before.value}, and later only ${value}`;
        const anomaly = { kind: 'shrunk', key: null, signature: 'shrunk', explanation, operations: [before.id, id] };
        return { checker: this.name, summary: explanation, stats: {}, validity: 'invalid', anomalies: [anomaly] };
      }
      if (before) compared++;
      last.set(process, { id, value });
    }
    if (compared > 0) return { checker: this.name, summary: this.summary, stats: {}, validity: 'valid' };
    const detail = 'no client has read twice';
    return { checker: this.name, summary: detail, stats: {}, validity: 'unknown', reason: 'no-data', detail };
  },
};

/** All that the store holds, and when it was started. */
const started = () => ({ highest: 0, startedAt: performance.now() });
let store = started();

/** The store. A client of a real one would send a request and wait for the answer. */
export const memoryStore = externalSystem({
  module,
  name: 'memory-store',
  workloads: ['highest-number'],
  open() {
    store = started();
    return () => ({
      async invoke({ f, value }) {
        if (f === 'read') return { type: 'ok', value: store.highest };
        store.highest = Math.max(store.highest, value as number);
        return { type: 'ok' };
      },
      async [Symbol.asyncDispose]() {},
    });
  },
});

/** The fault. It must prove that it took effect, by asking the store: a run in which no fault did so tests nothing. */
export const restart: FaultKind = {
  module,
  name: 'restart',
  summary: 'the store restarts',
  holds: 'process',
  forgets: 'memory',
  prepare({ targets }) {
    const before = store.startedAt;
    return {
      description: targets.join(' '),
      targets,
      async begin() {
        store = started();
      },
      async effect() {
        const uptimeMs = Math.round(performance.now() - store.startedAt);
        return { tookEffect: store.startedAt > before, evidence: `the store has been running for ${uptimeMs} ms` };
      },
      async end() {},
    };
  },
};
