/**
 * Checks the proof of an anomaly as a reader would, by hand: each edge of a cycle is looked up again in the lists that were read.
 */
import type { Level } from '../../../src/checker/transactions/levels.ts';
import type { Dependency, TransactionAnomaly } from '../../../src/checker/transactions/verdict.ts';
import { isBefore } from './oracle/worlds.ts';
import type { SmallTransaction } from './small.ts';

type History = readonly SmallTransaction[];

/** What is wrong with the proof that this level fails; null if nothing is. `keys`: their names, by number. */
export function flawOf(
  level: Level,
  { cycle }: TransactionAnomaly,
  { history, keys }: { readonly history: History; readonly keys: readonly unknown[] },
): string | null {
  const isClosed = cycle.every(({ to }, at) => to === cycle[(at + 1) % cycle.length]!.from);
  const wrong = cycle.find(edge => !follows(edge, String(keys[edge.key ?? 0]), history));
  if (!isClosed || wrong) return `does not follow: ${wrong?.words ?? 'the cycle is not closed'}`;
  return isForbidden(level, cycle) ? null : `${level} allows ${cycle.map(({ reason }) => reason).join(', ')}`;
}

function follows({ from, to, reason }: Dependency, key: string, history: History): boolean {
  const [one, other] = [history[from]!, history[to]!];
  if (reason === 'session') return isBefore['session-'](one, other);
  if (reason === 'real-time') return one.return < other.call;
  if (reason === 'wr') return readsFrom(other, one, key);
  if (reason === 'rw') return misses(one, other, key);
  const lists = history.flatMap(each => readsOf(each, key));
  const isSeen = writesOf(one, key).some(first =>
    writesOf(other, key).some(second =>
      lists.some(list => list.includes(first) && !list.slice(0, list.indexOf(first)).includes(second)),
    ),
  );
  if (isSeen) return true;
  // Otherwise somebody missed something that the other order would have shown.
  const keys = [...new Set(history.flatMap(({ accesses }) => accesses.map(access => access.key)))];
  const hasMissed = writesOf(one, key).length > 0 && keys.some(each => misses(one, other, each));
  return hasMissed || history.some(reader => readsFrom(reader, other, key) && hasSeen(reader, one, history));
}

/** Cycles that it forbids, besides what it needs no cycle for. */
function isForbidden(level: Level, cycle: readonly Dependency[]): boolean {
  const reasons = cycle.map(({ reason }) => reason);
  const isWeak = ['monotonic-atomic-view', 'read-atomic', 'causal'].includes(level);
  if (reasons.includes('real-time') && !level.startsWith('strict-')) return false;
  if (reasons.includes('session') && !/^(session|strict)-/.test(level) && !isWeak) return false;
  if (level.endsWith('read-uncommitted')) return !reasons.includes('rw') && !reasons.includes('wr');
  if (level.endsWith('read-committed')) return !reasons.includes('rw');
  const isLostUpdate = cycle.length === 2 && cycle[0]!.key === cycle[1]!.key;
  if (level.endsWith('serializable') || isLostUpdate) return true;
  if (level.endsWith('snapshot-isolation')) {
    return reasons.every((reason, at) => reason !== 'rw' || reasons[(at + 1) % reasons.length] !== 'rw');
  }
  return reasons.filter(reason => reason === 'rw').length <= 1;
}

function readsOf({ accesses }: SmallTransaction, key: string): readonly (readonly number[])[] {
  return accesses.flatMap(access => (access.f === 'read' && access.key === key && access.found ? [access.found] : []));
}

function writesOf({ accesses }: SmallTransaction, key: string): readonly number[] {
  return accesses.flatMap(access => (access.f === 'write' && access.key === key ? [access.value] : []));
}

function readsFrom(reader: SmallTransaction, writer: SmallTransaction, key: string): boolean {
  return readsOf(reader, key).some(found => writesOf(writer, key).some(value => found.includes(value)));
}

function misses(reader: SmallTransaction, writer: SmallTransaction, key: string): boolean {
  return readsOf(reader, key).some(found => writesOf(writer, key).some(value => !found.includes(value)));
}

/** Whether `other` is in the past of `one`. */
function hasSeen(one: SmallTransaction, other: SmallTransaction, history: History, visited = new Set([one])): boolean {
  return history.some(each => {
    const keys = each.accesses.map(({ key }) => key);
    const isCause = isBefore['session-'](each, one) || keys.some(key => readsFrom(one, each, key));
    if (!isCause || visited.has(each)) return false;
    return each === other || hasSeen(each, other, history, visited.add(each));
  });
}
