/** A key whose reads may be arbitrarily stale, until the final ones. */
import { type Definition, equal, type Json, linearizes, type Op, precedes, type Trace } from './definition.ts';

/** Whether the writes have an order after which some replica's final read is right. */
function isKept({ tried, last }: Trace): boolean {
  const step = (held: Json[], op: Op) => (op.f !== 'read' ? [op.input] : equal(held[0], op.output) ? held : null);
  return last('read').some(read => linearizes([...tried('write', 'delete'), read], [null], step));
}

export const readBack: Definition = {
  workload: 'write-once',
  checkers: ['read-back'],
  store(random) {
    const values: Json[] = [null];
    const read = { f: 'read', key: 'x' };
    let requested = 0;
    return {
      request: input =>
        random.chance(0.45) || ++requested > 4
          ? read
          : { key: 'x', ...(random.chance(0.3) ? { f: 'delete' } : { f: 'write', input }) },
      apply: ({ f, input = null }, { isFresh }) =>
        f !== 'read' ? void values.push(input) : isFresh ? values.at(-1) : random.pick(values),
      *finalReads() {
        yield read;
      },
    };
  },
  allows: trace =>
    trace
      .ok('read')
      .every(
        read =>
          equal(read.output, null) ||
          trace.tried('write').some(write => !precedes(read, write) && equal(write.input, read.output)),
      ) &&
    (!trace.allRespond('read') || isKept(trace)),
  proves: trace => trace.ok('write', 'delete').length > 0 && trace.allRespond('read'),
};
