/** Transactions on two logs with a consumer group. The definition tries every outcome of the transactions whose outcome is unknown. */
import { transactionalLogs } from '../../broken-stores/transactional-logs.ts';
import {
  type Definition,
  equal,
  isDistinct,
  isRecord,
  type Json,
  type Op,
  precedes,
  subsets,
  type Trace,
} from './definition.ts';

const names = ['a', 'b'];
const isOffset = (value: Json) => Number.isInteger(value) && value >= 0;
const logsIn = (op: Op): Json => (op.f === 'transact' ? (op.output.consumed ?? {}) : op.output);
const batch = (op: Op, log: string): Json[] => logsIn(op)[log] ?? [];
const shows = (op: Op, [log, message]: Json) => batch(op, log).some(entry => entry[1] === message);
const sends = (op: Op): Json[] => op.input.send;
const readers = ({ ok }: Trace) => ok('transact', 'poll', 'read');
const readsFrom = (reader: Op, writer: Op) => sends(writer).some(sent => shows(reader, sent));
const isRead = (trace: Trace, sent: Json) => readers(trace).some(op => shows(op, sent));

function isWellFormed(op: Op): boolean {
  if (!isRecord(op.output) || !isRecord(logsIn(op))) return false;
  const { offsets, consumed } = op.output;
  const hasOffsets = () => Array.isArray(offsets) && offsets.length === sends(op).length && offsets.every(isOffset);
  if (op.f === 'transact' && (!hasOffsets() || (op.input.consume && !consumed))) return false;
  const isEntry = (entry: Json) => Array.isArray(entry) && entry.length === 2 && isOffset(entry[0]);
  return names.every(log => Array.isArray(batch(op, log)) && batch(op, log).every(isEntry));
}

/** Every response is a slice of one log, which holds the messages of the committed transactions. */
function explainsLog(trace: Trace, committed: Op[], name: string): boolean {
  const polled = readers(trace).flatMap(op => batch(op, name));
  const sent = committed.flatMap(op =>
    sends(op).flatMap(([log, message], at) => {
      const offset = op.outcome === 'ok' ? op.output.offsets[at] : polled.find(entry => entry[1] === message)?.[0];
      return log === name && offset !== undefined ? [{ op, offset, message }] : [];
    }),
  );
  if (!isDistinct(sent.map(({ offset }) => offset))) return false;
  if (
    sent.some((one, at) =>
      sent.slice(at).some(later => later.op.process === one.op.process && later.offset < one.offset),
    )
  )
    return false;
  const log = sent.toSorted((one, other) => one.offset - other.offset).map(({ offset, message }) => [offset, message]);
  const isSlice = (op: Op) => {
    const got = batch(op, name);
    const from = { read: 0, poll: op.input[name], transact: got[0]?.[0] }[op.f];
    return equal(got, log.filter(([offset]) => offset >= from).slice(0, got.length));
  };
  const consumers = committed.filter(op => (op.outcome === 'ok' ? batch(op, name).length > 0 : op.input.consume));
  const consumes = (rest: Json[], left: Op[], previous?: Op): boolean =>
    left.every(op => op.outcome !== 'ok') ||
    left.some((op, at) => {
      const others = left.toSpliced(at, 1);
      if (op.outcome !== 'ok') return !previous && rest.some((_, last) => consumes(rest.slice(last + 1), others, op));
      const got = batch(op, name);
      return (
        !(previous && precedes(op, previous)) &&
        equal(got, rest.slice(0, got.length)) &&
        consumes(rest.slice(got.length), others)
      );
    });
  return readers(trace).every(isSlice) && consumes(log, consumers);
}

/** A final read shows all of a transaction, or nothing of one that can have committed later. */
function isAtomic(trace: Trace, op: Op): boolean {
  const witnesses = op.outcome === 'ok' ? [op] : readers(trace).filter(reader => readsFrom(reader, op));
  return trace
    .last('read')
    .every(
      read =>
        sends(op).every(sent => shows(read, sent)) ||
        (!readsFrom(read, op) && witnesses.length > 0 && !witnesses.some(witness => precedes(witness, read))),
    );
}

const consumersIn = (trace: Trace) => trace.all('transact').filter(op => op.input.consume);
const markersOf = (trace: Trace) => trace.ok('transact').filter(op => trace.isDraining(op) && sends(op).length > 0);

/** Whether the group reported this message or a later one. A message without a known offset need not exist. */
function isReached(trace: Trace, sender: Op, at: number): boolean {
  const [log, message] = sends(sender)[at];
  const offset =
    sender.outcome === 'ok'
      ? sender.output.offsets[at]
      : readers(trace)
          .flatMap(op => batch(op, log))
          .find(entry => entry[1] === message)?.[0];
  return offset === undefined || trace.ok('transact').some(op => batch(op, log).some(entry => entry[0] >= offset));
}

const isConsumed = (trace: Trace, sender: Op) => sends(sender).every((_, at) => isReached(trace, sender, at));

/** A drain that ended by itself has reached its markers. */
const isDrained = (trace: Trace) =>
  !trace.isProbed ||
  markersOf(trace).every(marker => isConsumed(trace, marker) || !consumersIn(trace).some(op => precedes(marker, op)));

function canBeOrdered(left: Op[]): boolean {
  const first = left.findIndex(op => !left.some(other => readsFrom(op, other)));
  return left.length === 0 || (first >= 0 && canBeOrdered(left.toSpliced(first, 1)));
}

export const kafkaTxn: Definition = {
  workload: 'kafka-txn',
  checkers: ['kafka-txn'],
  store(random) {
    const state = transactionalLogs.create();
    return {
      request(serial) {
        if (random.chance(0.2)) return { f: 'poll', input: { a: random.integer(0, 4), b: 0 } };
        const send = Array.from({ length: random.integer(1, 2) }, (_, at) => [random.pick(names), 2 * serial + at]);
        return { f: 'transact', input: { send, consume: random.chance(0.5) } };
      },
      apply: ({ f, input }) => state({ f, key: null, value: input }).value,
      drain: [
        { f: 'transact', input: { send: names.map((log, at) => [log, -1 - at]) } },
        { f: 'transact', input: { send: [], consume: true } },
      ],
      *finalReads() {
        yield { f: 'read', input: names };
      },
    };
  },
  allows(trace) {
    const tried = trace.tried('transact');
    if (!readers(trace).every(isWellFormed) || !canBeOrdered(trace.ok('transact'))) return false;
    if (!isDrained(trace)) return false;
    if (readers(trace).some(reader => tried.some(op => precedes(reader, op) && readsFrom(reader, op)))) return false;
    return subsets(tried.filter(op => op.outcome === 'info')).some(aborted => {
      const committed = tried.filter(op => !aborted.includes(op));
      return committed.every(op => isAtomic(trace, op)) && names.every(name => explainsLog(trace, committed, name));
    });
  },
  proves(trace) {
    const early = (ops: Op[]) => ops.filter(op => !trace.isDraining(op));
    const consumesAny = (op: Op) => names.some(log => batch(op, log).length > 0);
    return (
      trace.allRespond('read') &&
      early(trace.ok('transact')).some(op => sends(op).length > 0) &&
      (early(consumersIn(trace)).length === 0 || early(trace.ok('transact')).some(consumesAny)) &&
      (consumersIn(trace).length === 0 || trace.tried('transact').every(op => isConsumed(trace, op))) &&
      early(trace.tried('transact')).every(op => new Set(sends(op).map(sent => isRead(trace, sent))).size <= 1)
    );
  },
};
