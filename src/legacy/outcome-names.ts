/**
 * Spellings of `expect.anomaly` from 1.0.0 and earlier that are not ids: `lost`, `stale`, and the titles that findings had then.
 */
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

export function abbreviates(spelling: string, id: string): boolean {
  const name = spelling.toLowerCase();
  return (prefixes.has(name) && id.startsWith(`${name}-`)) || titles[id] === name || titles[id] === `${name}s`;
}
