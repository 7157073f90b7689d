/** Sets, broadcasts, lists and restored sets. */
import {
  type Definition,
  equal,
  eventualStore,
  type Json,
  type Op,
  precedes,
  type Trace,
  views,
} from './definition.ts';

const holds = (read: Op, element: Json): boolean => read.output.includes(element);
const lists = (read: Op, adds: Op[]) =>
  Array.isArray(read.output) && read.output.length === adds.length && adds.every(add => holds(read, add.input));

/** Every read is a view of the additions. An element that was read is not gone everywhere, unless a node was killed. */
function isSet({ ok, tried, last, wasKilled }: Trace, f: string): boolean {
  const finals = last('read');
  const isGone = (read: Op, element: Json) =>
    finals.length > 0 && finals.every(final => precedes(read, final) && !holds(final, element));
  return (
    ok('read').every(read => views(tried(f), read, finals.includes(read)).some(view => lists(read, view))) &&
    ok('read').every(
      read => wasKilled(null, read.call, Infinity) || !read.output.some((element: Json) => isGone(read, element)),
    )
  );
}

export const set: Definition = {
  workload: 'g-set',
  checkers: ['set'],
  store: random => ({
    ...eventualStore(random, { write: input => ({ f: 'add', input }), fold: inputs => random.shuffle(inputs) }),
    fault: () => random.chance(0.05) && 'kill',
  }),
  allows: trace => isSet(trace, 'add'),
  proves: ({ ok, allRespond }) => ok('add', 'broadcast').length > 0 && allRespond('read'),
};

/** In addition, a node keeps what it has shown until it is killed. */
export const broadcast: Definition = {
  ...set,
  workload: 'broadcast',
  store(random) {
    const store = eventualStore(random, { write: input => ({ f: 'broadcast', input }), fold: inputs => inputs });
    const received = new Map<string, Json[]>();
    return {
      ...store,
      fault: (_, node) => random.chance(0.1) && received.delete(node) && 'kill',
      apply(request, at) {
        const news = store.apply(request, at);
        return news && received.set(at.node, [...new Set([...(received.get(at.node) ?? []), ...news])]).get(at.node);
      },
    };
  },
  allows: trace =>
    isSet(trace, 'broadcast') &&
    trace.ok('read').every(read =>
      trace
        .ok('read')
        .filter(
          later =>
            later.node === read.node && precedes(read, later) && !trace.wasKilled(read.node, read.call, later.return),
        )
        .every(later => read.output.every((element: Json) => holds(later, element))),
    ),
};

/** In addition, each addition writes one list that ends with its element, in an order that real time allows. */
export const append: Definition = {
  ...set,
  workload: 'append',
  checkers: ['set', 'list-order'],
  store(random) {
    const store = eventualStore(random, { write: input => ({ f: 'add', input }), fold: inputs => inputs });
    return {
      ...store,
      apply: (request, at) =>
        store.apply(request, { ...at, isFresh: true })?.slice(0, at.isFresh ? Infinity : random.integer(0, 6)),
    };
  },
  allows(trace) {
    if (!isSet(trace, 'add')) return false;
    const adds = trace.tried('add');
    return adds.every(add => {
      const written = trace
        .ok('read')
        .filter(read => holds(read, add.input))
        .map(({ output }) => output.slice(0, output.indexOf(add.input)));
      return written.every(
        list => equal(list, written[0]) && !adds.some(later => precedes(add, later) && list.includes(later.input)),
      );
    });
  },
};

/** The backup captures one moment. The restore discards what was added between that moment and itself. */
export const restore: Definition = {
  workload: 'restored-set',
  checkers: ['restore'],
  store(random) {
    let elements: Json[] = [];
    let saved: Json[] = [];
    return {
      ...set.store(random),
      request: input => ({ f: 'add', input }),
      apply: ({ f, input }) => (f === 'read' ? [...elements] : void elements.push(input)),
      fault(serial) {
        if (serial === 2) saved = [...elements];
        if (serial === 5) elements = saved;
        return (serial === 2 && 'backup') || (serial === 5 && 'restore');
      },
    };
  },
  allows({ ok, tried, last, faults: [backup, restoring] }) {
    if (!ok('read').every(read => views(tried('add'), read, false).some(view => lists(read, view)))) return false;
    const always = (fits: (add: Op, isHeld: boolean) => boolean) =>
      last('read').every(read => ok('add').every(add => fits(add, holds(read, add.input))));
    if (!backup || !restoring) return always((_, isHeld) => isHeld);
    return Array.from({ length: backup.end - backup.begin }, (_, at) => backup.begin + at + 0.5).some(moment =>
      always((add, isHeld) =>
        isHeld ? add.call < moment || add.return > restoring.begin : add.return > moment && add.call < restoring.end,
      ),
    );
  },
  proves: ({ ok, allRespond, faults: [backup, restoring] }) =>
    allRespond('read') &&
    ok('add').some(add => backup && restoring && add.call > backup.end && add.return < restoring.begin),
};
