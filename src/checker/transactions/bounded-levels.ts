/**
 * Levels of Elle that have no checker here. Each lies between two that do, which decides most histories.
 * The bounds follow the hierarchy in `elle.consistency-model`.
 */
import { OrdealError } from '../../base/errors.ts';
import type { CheckResult } from '../checker.ts';
import type { Level } from './levels.ts';

interface Bounds {
  readonly weaker: Level;
  readonly stronger: Level;
  readonly forbidsLostUpdates?: true;
}

const bounds = new Map<string, Bounds>([
  ['cursor-stability', { weaker: 'read-committed', stronger: 'consistent-view', forbidsLostUpdates: true }],
  ['monotonic-view', { weaker: 'read-committed', stronger: 'consistent-view' }],
  ['monotonic-snapshot-read', { weaker: 'read-committed', stronger: 'snapshot-isolation' }],
  ['forward-consistent-view', { weaker: 'consistent-view', stronger: 'snapshot-isolation' }],
  ['update-serializable', { weaker: 'consistent-view', stronger: 'serializable' }],
  ['update-atomic', { weaker: 'read-committed', stronger: 'snapshot-isolation', forbidsLostUpdates: true }],
  ['parallel-snapshot-isolation', { weaker: 'consistent-view', stronger: 'snapshot-isolation' }],
  // dbcop's level of this name includes the order of sessions, and Elle's does not. These bounds hold for both.
  ['prefix', { weaker: 'read-committed', stronger: 'session-snapshot-isolation' }],
  ['view-serializable', { weaker: 'read-committed', stronger: 'serializable', forbidsLostUpdates: true }],
  ['1SR', { weaker: 'read-committed', stronger: 'serializable', forbidsLostUpdates: true }],
  ['PRAM', { weaker: 'read-uncommitted', stronger: 'causal' }],
]);

export function isBounded(name: string): boolean {
  return bounds.has(name);
}

/** For a name that `isBounded`. */
export function uncheckedLevel(name: string): OrdealError {
  const { weaker, stronger } = bounds.get(name)!;
  return new OrdealError(`ordeal has no checker for the level ${name}`, {
    code: 'UNKNOWN_CONSISTENCY',
    hint: `pass --consistency ${stronger} for the nearest stronger level, or --consistency ${weaker} for the nearest weaker one`,
  });
}

/** Whether one of the levels holds. Throws `UNKNOWN_CONSISTENCY` if the history lies between the bounds. */
export function withinBounds(asked: readonly string[], check: (levels: readonly string[]) => CheckResult): CheckResult {
  const name = asked.find(isBounded);
  if (name === undefined) return check(asked);
  const explained = (result: CheckResult, verb: string): CheckResult => ({
    ...result,
    summary: `${result.summary}; this ${verb} ${asked.join(' or ')}`,
  });
  const strong = check(asked.map(level => bounds.get(level)?.stronger ?? level));
  if (strong.validity === 'valid') return explained(strong, 'implies');
  const hasLostUpdate = strong.validity === 'invalid' && strong.anomalies.some(({ kind }) => kind === 'lost-update');
  if (hasLostUpdate && asked.every(level => bounds.get(level)?.forbidsLostUpdates ?? !isBounded(level)))
    return explained(strong, 'rules out');
  const weak = check(asked.map(level => bounds.get(level)?.weaker ?? level));
  if (weak.validity === 'invalid') return explained(weak, 'rules out');
  if (strong.validity === 'unknown') return strong;
  throw uncheckedLevel(name);
}
