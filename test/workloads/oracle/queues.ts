/** Delivery guarantees of queues. Messages repeat, so deliveries have to be matched with enqueues. */
import { type Definition, equal, type Json, type Op, precedes, type Trace } from './definition.ts';

const deliveries = ({ ok }: Trace) => ok('dequeue').filter(op => !equal(op.output, null));
const delivers = (dequeue: Op, enqueue: Op) => dequeue.output === enqueue.input && !precedes(dequeue, enqueue);
const isDrained = ({ last, nodes }: Trace) =>
  last('dequeue').filter(op => equal(op.output, null)).length === nodes.length;

/** Whether each operation can get a partner of its own. */
function matches([op, ...rest]: Op[], partners: Op[], fits: (op: Op, partner: Op) => boolean): boolean {
  return !op || partners.some((partner, at) => fits(op, partner) && matches(rest, partners.toSpliced(at, 1), fits));
}

const queue =
  (redelivery: number): Definition['store'] =>
  random => {
    let messages: Json[] = [];
    return {
      request: () => (random.chance(0.55) ? { f: 'enqueue', input: random.integer(1, 6) } : { f: 'dequeue' }),
      apply({ f, input }) {
        if (f === 'enqueue') return void (messages = random.shuffle([...messages, input]));
        return (random.chance(redelivery) ? messages[0] : messages.shift()) ?? null;
      },
      *finalReads() {
        while ((yield { f: 'dequeue' }) !== null);
      },
    };
  };

export const atLeastOnce: Definition = {
  workload: 'queue',
  checkers: ['at-least-once'],
  store: queue(0.2),
  allows: trace =>
    deliveries(trace).every(dequeue => trace.tried('enqueue').some(enqueue => delivers(dequeue, enqueue))) &&
    (!isDrained(trace) ||
      matches(
        trace.ok('enqueue'),
        trace.tried('dequeue'),
        (enqueue, dequeue) => dequeue.outcome === 'info' || delivers(dequeue, enqueue),
      )),
  proves: trace =>
    trace.ok('enqueue').length > 0 &&
    isDrained(trace) &&
    matches(trace.ok('enqueue'), deliveries(trace), (enqueue, dequeue) => delivers(dequeue, enqueue)),
};

export const atMostOnce: Definition = {
  workload: 'queue',
  checkers: ['at-most-once'],
  store: queue(0),
  allows: trace => matches(deliveries(trace), trace.tried('enqueue'), delivers),
  proves: trace => deliveries(trace).length > 0,
};
