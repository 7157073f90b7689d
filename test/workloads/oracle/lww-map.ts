/** A last-writer-wins register whose nodes read their own copy. */
import { type Definition, equal, type Json, type Op, permutations, precedes, type Trace } from './definition.ts';

/** Whether some assignment of timestamps explains every get. Those in `fresh` have seen the writes of all nodes. */
function hasTimestamps({ ok, tried, wasKilled }: Trace, fresh: Op[]): boolean {
  const done = ok('put', 'remove');
  const follows = (first: Op, second: Op) => first.node === second.node && precedes(first, second);
  const knew = (write: Op, old: Op) =>
    follows(old, write) ||
    (old.f === 'put' &&
      ok('get').some(
        get => get.output === old.input && follows(get, write) && !wasKilled(get.node, get.call, write.return),
      ));
  const explains = (order: Op[], get: Op) => {
    const newestSeen = order.findLastIndex(
      write => follows(write, get) || (fresh.includes(get) && precedes(write, get)),
    );
    if (newestSeen < 0 && equal(get.output, null)) return true;
    return order.some((write, at) => at >= newestSeen && !precedes(get, write) && equal(write.input, get.output));
  };
  return permutations(tried('put', 'remove')).some(
    order =>
      done.every(write => !order.slice(order.indexOf(write)).some(newer => knew(write, newer))) &&
      ok('get').every(get => explains(order, get)),
  );
}

export const lwwMap: Definition = {
  workload: 'lww-map',
  checkers: ['overwritten'],
  store(random) {
    const writes: { stamp: number; value: Json; origin: string; knownAt: Set<string> }[] = [];
    const get = { f: 'get', key: 'x' };
    let requested = 0;
    return {
      request: input =>
        random.chance(0.45) || ++requested > 5
          ? get
          : random.chance(0.35)
            ? { f: 'remove', key: 'x' }
            : { f: 'put', key: 'x', input },
      apply({ f, input }, { node, isFresh }) {
        for (const write of writes) if (isFresh || random.chance(0.4)) write.knownAt.add(node);
        const [newest] = writes
          .filter(write => write.origin === node || write.knownAt.has(node))
          .toSorted((left, right) => right.stamp - left.stamp);
        if (f === 'get') return newest?.value ?? null;
        return void writes.push({
          stamp: (newest?.stamp ?? 0) + 0.1 + random.fraction(),
          value: input,
          origin: node,
          knownAt: new Set(),
        });
      },
      fault(_, node) {
        if (random.chance(0.9)) return false;
        for (const write of writes) write.knownAt.delete(node);
        return 'kill';
      },
      *finalReads() {
        yield get;
      },
    };
  },
  allows: trace => hasTimestamps(trace, []),
  proves: trace =>
    trace.ok('put', 'remove').length > 0 && trace.allRespond('get') && hasTimestamps(trace, trace.last('get')),
};
