/**
 * Spellings of `expect.anomaly` from 1.0.0 and earlier that are not ids: any part of a name, or of the title that a finding had then.
 */
import { findingIds } from '../checker/violations.ts';

const prefixes: ReadonlySet<string> = new Set(['lost', 'stale']);

const titles: Readonly<Record<string, string>> = {
  unreadable: 'data can no longer be read',
  'lost-write': 'acknowledged writes were lost',
  'old-value': 'an old value came back',
  'not-restored': 'a restore kept newer writes',
  'dirty-read': 'a read returned a write that was not committed',
  'not-converged': 'replicas did not converge',
  'no-answer': 'a replica never answered again',
  'two-holders': 'two clients held the lock at once',
  'lost-update': 'lost update',
  'dirty-write': 'writes of two transactions were mixed',
  'write-skew': 'write skew',
  'uncommitted-read': 'a transaction read what was not committed yet',
  'read-skew': 'read skew',
  'long-fork': 'long fork',
  'wrong-count': 'wrong count',
  'wrong-total': 'money appeared or vanished',
  'half-done': 'work over several services ended half done',
  duplicate: 'duplicates',
  phantom: 'a read returned something that nobody had written',
  'wrong-order': 'wrong order',
  'stale-read': 'stale reads',
  'wrong-refusal': 'a request was refused wrongly',
  'failed-assertion': 'an assertion failed',
  'failed-command': 'a test command failed',
  'malformed-answer': 'malformed answers',
  'wrong-answer': 'wrong answers',
  'node-died': 'a node died',
};

/** Whether `spelling` is a part of this id, signature or kind, or of the title that the id had. */
export function abbreviates(spelling: string, id: string): boolean {
  const part = spelling.toLowerCase();
  // The id of one finding does not stand for another: `phantom` is not `phantom-read`.
  if (isFindingId(part)) return false;
  // A read that may only be stale does not prove a loss.
  const name = id.toLowerCase().replace('stale-or-lost', 'stale-read');
  return name.includes(part) || (Object.hasOwn(titles, name) && titles[name]?.includes(part) === true);
}

function isFindingId(name: string): boolean {
  return findingIds.some(id => id === name);
}

/** These need no warning. */
export function isUsualSpelling(spelling: string): boolean {
  const name = spelling.toLowerCase();
  return prefixes.has(name) || Object.values(titles).some(title => title === name || title === `${name}s`);
}
