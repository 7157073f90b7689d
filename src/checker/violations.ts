/**
 * What can be wrong with a system, in the words in which a colleague would repeat it.
 *
 * The order is that of the harm to a user: lost data first, a wrong refusal near the end. The worst violation becomes the
 * headline of a run. The names are stable: they are part of signatures, and `expect` in a configuration may use them.
 */
const table = {
  unreadable: [
    'Data can no longer be read',
    'after everything was healed, all replicas answer, but none for these keys',
    'by a deadline',
  ],
  'lost-write': ['Acknowledged writes were lost', 'a write was acknowledged, and is gone for good'],
  'old-value': ['An old value came back', 'a value that had been replaced or removed was there again'],
  'not-restored': ['A restore kept newer writes', 'what was written after a backup is still there after its restore'],
  'dirty-read': [
    'A read returned a write that was not committed',
    'the write had failed, or only a node that was cut off had it',
  ],
  'not-converged': [
    'Replicas did not converge',
    'after everything was healed, the replicas hold different data',
    'by a deadline',
  ],
  'no-answer': [
    'A replica never answered again',
    'it had answered before, and was asked until the deadline',
    'by a deadline',
  ],
  'two-holders': ['Two clients held the lock at once', 'a lock was granted before its last holder had released it'],
  'lost-update': ['Lost update', 'two updates of the same value both succeeded, and one has no effect'],
  'dirty-write': [
    'Writes of two transactions were mixed',
    'on one key the first transaction wrote last, on another key the second one',
  ],
  'write-skew': ['Write skew', 'transactions changed what others of them had read, and all succeeded'],
  'uncommitted-read': [
    'A transaction read what was not committed yet',
    'it saw a value in between, or two transactions saw writes of each other',
  ],
  'read-skew': ['Read skew', 'a transaction read a mixture of an older and a newer state'],
  'long-fork': ['Long fork', 'two transactions saw the same writes in opposite orders'],
  'wrong-count': ['Wrong count', 'a counter or an account has a value that no order of the additions leads to'],
  'wrong-total': [
    'Money appeared or vanished',
    'all balances together have changed, although transfers cannot change their total',
  ],
  'half-done': [
    'Work over several services ended half done',
    'one service has carried out its step, another one has not, and nothing was undone',
    'by a deadline',
  ],
  duplicate: ['Duplicates', 'an id was given twice, a message was delivered twice, or a step was carried out twice'],
  phantom: ['A read returned something that nobody had written', 'no operation had asked for it'],
  'wrong-order': [
    'Wrong order',
    'entries of a log or a queue changed places or have the wrong offset, or the tokens of a lock did not grow',
  ],
  'stale-read': ['Stale reads', 'a read lacked what had been written before it began, and a later read found that'],
  'wrong-refusal': ['A request was refused wrongly', 'a compare-and-set was refused, but took effect or should have'],
  'failed-assertion': [
    'An assertion failed',
    'a test that the system brings along says so; its own words are the title',
  ],
  'failed-command': ['A test command failed', 'its exit code was not 0, and no fault had killed its container'],
  'malformed-answer': ['Malformed answers', 'an answer has not the form that its request asks for'],
  'wrong-answer': ['Wrong answers', 'the answers contradict each other in a way that has no shorter name'],
  'writes-unavailable': [
    'The store stopped accepting writes',
    'after healing, no node accepted a new write before the deadline',
    'by a deadline',
  ],
  'write-not-visible': [
    'New writes do not become visible',
    'after healing, a node that serves reads did not show a new write before the deadline',
    'by a deadline',
  ],
} as const satisfies Readonly<Record<string, readonly [title: string, meaning: string, judged?: 'by a deadline']>>;

export type Violation = keyof typeof table;

export interface ViolationWords {
  readonly name: Violation;
  /** The headline of a run in which it is the worst. */
  readonly title: string;
  readonly summary: string;
}

/** The gravest first. */
export const violations: readonly ViolationWords[] = Object.entries(table).map(([name, [title, summary]]) => ({
  name: name as Violation,
  title,
  summary,
}));

/** A `stale-read` that cannot be told from a loss. It has its own signature, so that a quarantine of stale reads does not excuse it. */
export const staleOrLost = {
  name: 'stale-or-lost',
  title: 'Stale reads or lost writes',
  summary: 'a read missed an earlier write, and the history does not show whether the store still had it',
} as const;

/** What a signature can begin with, the most severe first. */
export const findingIds: readonly string[] = violations.flatMap(({ name }) =>
  name === 'stale-read' ? [staleOrLost.name, name] : [name],
);

/** Found by the run and not by a checker: a process ended, and no fault had killed it. */
export const nodeDied = { name: 'node-died', title: 'A node died' } as const;

export function violationTitle(name: Violation): string {
  return table[name][0];
}

/** Whether it might have gone away with more time. */
export function dependsOnTime(name: Violation): boolean {
  return table[name].length > 2;
}
