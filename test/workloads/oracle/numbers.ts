/** Counters and bank accounts. */
import {
  type Definition,
  equal,
  eventualStore,
  type Json,
  linearizes,
  type Op,
  type Trace,
  views,
} from './definition.ts';

const total = (numbers: number[]) => numbers.reduce((sum, number) => sum + number, 0);
const inputs = (ops: Op[]) => ops.map(op => op.input);

/** Every read is the sum of a view of the additions. */
export const counter: Definition = {
  workload: 'pn-counter',
  checkers: ['counter'],
  store: random => eventualStore(random, { write: () => ({ f: 'add', input: random.integer(-4, 6) }), fold: total }),
  allows: ({ ok, tried, last }) =>
    ok('read').every(read =>
      views(tried('add'), read, last('read').includes(read)).some(view => total(inputs(view)) === read.output),
    ),
  proves: ({ ok, allRespond }) => ok('add').length > 0 && allRespond('read'),
};

export const counterBounds: Definition = {
  ...counter,
  checkers: ['counter-bounds'],
  store(random) {
    const store = counter.store(random);
    return { ...store, apply: (request, at) => store.apply(request, { ...at, isFresh: true }) };
  },
  allows: ({ ok, tried }) =>
    ok('read').every(read => {
      const totals = views(tried('add'), read, true).map(view => total(inputs(view)));
      return (
        typeof read.output === 'number' && read.output >= Math.min(...totals) && read.output <= Math.max(...totals)
      );
    }),
};

/** A linearizable counter, except that a node may lag in the final reads before its last one. */
export const casCounter: Definition = {
  workload: 'cas-counter',
  checkers: ['cas-counter'],
  store(random) {
    let count = 0;
    return {
      ...counter.store(random),
      request: () => ({ f: random.pick(['increment', 'increment', 'read']) }),
      apply: ({ f }) => (f === 'read' ? count : ++count),
    };
  },
  allows: ({ ok, tried, last, isFinal }) =>
    linearizes([...tried('increment'), ...ok('read')], 0, (count, op) => {
      if (op.f === 'increment') return op.outcome === 'info' || op.output === count + 1 ? count + 1 : null;
      const least = isFinal(op) && !last('read').includes(op) ? 0 : count;
      return Number.isInteger(op.output) && op.output >= least && op.output <= count ? count : null;
    }),
  proves: ({ ok, allRespond }) => ok('increment').length > 0 && allRespond('read'),
};

const accounts = [0, 1, 2, 3];
const balances = (transfers: Json[]) =>
  accounts.map(account =>
    total(transfers.map(([from, to, amount]) => (to === account ? amount : from === account ? -amount : 0))),
  );
const shows = ({ tried }: Trace, read: Op, isFresh: boolean) =>
  views(tried('transfer'), read, isFresh).some(view => equal(balances(inputs(view)), read.output));

/** Every read is the result of a view of the transfers. Replicas that differ in the end are left to `convergence`. */
export const bank: Definition = {
  workload: 'bank',
  checkers: ['bank'],
  store: random =>
    eventualStore(random, {
      write: () => ({ f: 'transfer', input: [...random.shuffle(accounts).slice(0, 2), random.integer(1, 3)] }),
      read: { f: 'read', input: accounts },
      fold: balances,
    }),
  allows(trace) {
    const finals = trace.last('read');
    const agree = trace.allRespond('read') && finals.every(read => equal(read.output, finals[0]?.output));
    return trace.ok('read').every(read => shows(trace, read, agree && finals.includes(read)));
  },
  proves(trace) {
    const [done, finals, empty] = [trace.ok('transfer'), trace.last('read'), balances([])];
    const mayKeepNothing = finals.every(read => equal(read.output, empty)) && !equal(balances(inputs(done)), empty);
    return (
      done.length > 0 && trace.allRespond('read') && !mayKeepNothing && finals.every(read => shows(trace, read, true))
    );
  },
};
