/**
 * The incident of a case: from the last cited operation that was still right to the response that proves the violation.
 *
 * How it can mislead: it bounds what the clients saw. The store's state may have been wrong earlier.
 */
import type { Nanos } from '../base/names.ts';
import { nanosPerMs } from '../base/time.ts';
import { type History, hasTimes, phaseStart } from '../history/history.ts';
import type { Operation } from '../history/operation.ts';
import type { Case, Finding, Incident } from './finding.ts';

/** Null if the case cites no operation. */
function incidentOf(history: History, { operations }: Pick<Case, 'operations'>): Incident | null {
  const cited = operations.map(({ id, part }) => ({ operation: history.operations.get(id), part }));
  const all = cited.map(({ operation }) => operation);
  const wrong = cited.filter(({ part }) => part === 'wrong').map(({ operation }) => operation);
  const proof = wrong.length > 0 ? wrong : all;
  const [first] = proof;
  if (!first) return null;
  const [change = first] = all;
  const [lost] = proof
    .flatMap(read => lossOfValue(history, { write: change, read }) ?? [])
    .toSorted((one, other) => one.to - other.to);
  const vanished = lost ?? disappearance(history, { add: change, read: first });
  if (vanished) return vanished;
  const completed = all.filter(({ return: end }) => Number.isFinite(end));
  const before = completed.findLast(({ return: end }) => end < first.call);
  const concurrent = completed.find(({ return: end }) => end > first.call);
  // Final reads alone do not say when the replicas diverged.
  const isAfterwards = (all[0] ?? first).call > (phaseStart(history, 'heal')?.index ?? Infinity);
  return {
    from: isAfterwards
      ? (phaseStart(history, 'main')?.time ?? 0)
      : Math.min(first.callTime, before?.callTime ?? Infinity, concurrent?.callTime ?? Infinity),
    to: proof.reduce(
      (last, { callTime, returnTime }) => Math.max(last, Number.isFinite(returnTime) ? returnTime : callTime),
      0,
    ),
  };
}

const mostSearched = 20_000;

/** For an element that a final read lacks: from the last read of that node that had it to the next. Null if none had it. */
function disappearance(history: History, { add, read }: Readonly<Record<'add' | 'read', Operation>>): Incident | null {
  const has = ({ output }: Operation): boolean => Array.isArray(output) && output.includes(add.input);
  const isFinal = read.call > (phaseStart(history, 'heal')?.index ?? Infinity);
  if (!isFinal || add.f !== 'add' || !Array.isArray(read.output) || has(read)) return null;
  const lacking = [read];
  for (let id = read.id - 1; id > Math.max(add.id, read.id - mostSearched); id--) {
    const other = history.operations.get(id);
    if (other.outcome !== 'ok' || other.f !== read.f || other.key !== read.key || other.node !== read.node) continue;
    if (has(other))
      return { from: other.callTime, to: (lacking.findLast(({ call }) => call > other.return) ?? read).returnTime };
    lacking.push(other);
  }
  return null;
}

/** For the only write of a key, which a final read lacks: from when that node last showed it, or else the write, to its next read. */
function lossOfValue(
  history: History,
  { write, read }: Readonly<Record<'write' | 'read', Operation>>,
): Incident | null {
  const lacks = ({ output = null }: Operation): boolean => output === null;
  const isFinal = read.call > (phaseStart(history, 'heal')?.index ?? Infinity);
  if (!isFinal || write.f !== 'write' || read.f !== 'read' || read.outcome !== 'ok' || !lacks(read)) return null;
  const own = Array.from(history.operations.byKey().get(read.key) ?? [], id => history.operations.get(id));
  if (write.key !== read.key || own.some(({ f, id }) => f !== 'read' && id !== write.id)) return null;
  const reads = own.filter(
    ({ f, outcome, node, id }) => f === 'read' && outcome === 'ok' && node === read.node && id <= read.id,
  );
  const shown = reads.findLast(each => !lacks(each));
  // Until the node has shown the value, a read before healing may only be stale.
  const since = shown?.return ?? phaseStart(history, 'settle')?.index ?? Infinity;
  return { from: (shown ?? write).callTime, to: (reads.find(({ call }) => call > since) ?? read).returnTime };
}

/**
 * In the order in which they were proven; everything after healing counts as one moment. But a tighter case comes first if it
 * overlaps the earliest and has the same likeliest fault, because it probably shows the same event.
 */
export function earliestFirst<C extends Case>(history: History, cases: readonly C[]): readonly C[] {
  const healed = phaseStart(history, 'heal')?.time ?? Infinity;
  const dated = cases
    .map(item => ({ item, ...(incidentOf(history, item) ?? { from: Number.MAX_VALUE, to: Number.MAX_VALUE }) }))
    .toSorted((one, other) => Math.min(one.to, healed) - Math.min(other.to, healed) || one.from - other.from);
  const [earliest] = dated;
  const [tightest] = dated
    .filter(({ from, item }) => earliest && from <= earliest.to && item.faults[0] === earliest.item.faults[0])
    .toSorted((one, other) => one.to - one.from - (other.to - other.from));
  return [...(tightest ? [tightest] : []), ...dated.filter(each => each !== tightest)].map(({ item }) => item);
}

/** A read that is stale by microseconds looks like an error of measurement. It is no example if far older ones exist. */
export function convincingAge(oldest: Nanos): Nanos {
  return Math.min(oldest / 10, 50 * nanosPerMs);
}

export function withIncident(history: History, found: Case): Case {
  const incident = found.incident ?? (hasTimes(history) && incidentOf(history, found));
  return incident ? { ...found, incident } : found;
}

/** Runs of earlier releases stored none. */
export function withIncidents(history: History, finding: Finding): Finding {
  const [first, ...others] = finding.cases;
  return first
    ? { ...finding, cases: [withIncident(history, first), ...others.map(each => withIncident(history, each))] }
    : finding;
}
