/**
 * Interleavings that look like a lost update, but involve a statement whose row versions were not recorded. They can be neither
 * proven nor ruled out.
 */
import { fitOf } from './fit.ts';
import type { LostUpdate } from './lost-updates.ts';
import { concurrentWriters, type Unit } from './units.ts';

export type PossibleLostUpdate = Pick<LostUpdate, 'read' | 'write' | 'lost'>;

export function* possibleLostUpdates(units: readonly Unit[]): Generator<PossibleLostUpdate> {
  for (const pair of concurrentWriters(units)) {
    if (pair.every(({ steps }) => steps.every(({ statement }) => statement.isSeen))) continue;
    yield* overwrites({ unit: pair[0], other: pair[1] });
    yield* overwrites({ unit: pair[1], other: pair[0] });
  }
}

function* overwrites({ unit, other }: { readonly unit: Unit; readonly other: Unit }): Generator<PossibleLostUpdate> {
  for (const [at, write] of unit.steps.entries()) {
    if (!write.statement.change) continue;
    for (const read of unit.steps.slice(0, at).filter(({ statement }) => statement.writes.length === 0)) {
      yield* other.steps.map(lost => ({ read, write, lost })).filter(isPossible);
    }
  }
}

function isPossible({ read: { statement: read }, write: { statement: write }, lost }: PossibleLostUpdate): boolean {
  const [own, theirs] = [write.change, lost.statement.change];
  if (!own || !theirs || theirs.kind === 'insert' || (read.isSeen && write.isSeen && lost.statement.isSeen))
    return false;
  const [commit] = lost.transaction.end;
  if (commit < read.to || commit > write.to) return false;
  const isSameRow =
    write.isSeen && lost.statement.isSeen
      ? write.writes.some(([row]) => lost.statement.writes.some(([other]) => other === row))
      : fitOf({ ...read, isSeen: false }, own.where, theirs) !== 'no';
  const wasRead =
    read.reads.some(([row]) => own.where.table === '*' || row.startsWith(`${own.where.table} `)) ||
    read.conditions.some(condition => fitOf({ ...read, isSeen: false }, condition, own) !== 'no');
  const isChanged = (column: string): boolean => theirs.where.table === '*' || theirs.sets.includes(column);
  const isOverwritten =
    own.where.table === '*' || own.given.some(column => isChanged(column) && (read.columns?.includes(column) ?? true));
  return isSameRow && wasRead && isOverwritten && !own.checks.some(column => theirs.sets.includes(column));
}
