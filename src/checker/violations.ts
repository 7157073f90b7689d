/**
 * What can be wrong with a system, in the words in which a colleague would repeat it.
 *
 * The order is that of the harm to a user: lost data first, a wrong refusal near the end. The worst violation becomes the
 * headline of a run. The names are stable: they are part of signatures, and `expect` in a configuration may use them.
 */
const table = {
  unreadable: [
    'Data can no longer be read',
    'after healing, all replicas respond, but none serves these keys',
    'by a deadline',
  ],
  'lost-write': ['Acknowledged writes were lost', 'an acknowledged write is permanently lost'],
  'old-value': ['An old value came back', 'a value that had been overwritten or removed reappeared'],
  'not-restored': ['A restore kept newer writes', 'data written after a backup is still present after the restore'],
  'dirty-read': [
    'A read returned a write that was not committed',
    'the write had failed, or only an isolated node had it',
  ],
  'not-converged': ['Replicas did not converge', 'after healing, the replicas hold different data', 'by a deadline'],
  'no-answer': [
    'A replica stopped responding',
    'it responded earlier, but not between healing and the deadline',
    'by a deadline',
  ],
  'two-holders': ['Two clients held the lock at once', 'a lock was granted before its last holder had released it'],
  'lost-update': ['Lost update', 'two updates of the same value both succeeded, and one has no effect'],
  'dirty-write': [
    'Writes of two transactions were mixed',
    'on one key the first transaction wrote last, on another key the second one',
  ],
  'write-skew': ['Write skew', 'transactions each modified data that another had read, and all committed'],
  'uncommitted-read': [
    'A transaction read uncommitted data',
    "it saw an intermediate value, or two transactions saw each other's writes",
  ],
  'read-skew': ['Read skew', 'a transaction read a mixture of an older and a newer state'],
  'long-fork': ['Long fork', 'two transactions saw the same writes in opposite orders'],
  'wrong-count': ['Wrong count', 'a counter or an account has a value that no order of the additions leads to'],
  'wrong-total': ['Money appeared or vanished', 'the total balance changed, although transfers must preserve it'],
  'half-done': [
    'A multi-service operation was left incomplete',
    'one service executed its step, another did not, and nothing was rolled back',
    'by a deadline',
  ],
  duplicate: ['Duplicates', 'an id was issued twice, a message was delivered twice, or a step was executed twice'],
  phantom: ['A read returned a value that was never written', 'no operation had tried to write the value'],
  'wrong-order': [
    'Wrong order',
    'log or queue entries were reordered or have the wrong offset, or fencing tokens did not increase',
  ],
  'stale-read': [
    'Stale reads',
    'a read missed a write that completed before it began, and a later read saw that write',
  ],
  'wrong-refusal': [
    'A request was incorrectly refused',
    'a compare-and-set was refused, but took effect or should have',
  ],
  'failed-assertion': [
    'An assertion failed',
    "an assertion in the system's own tests failed; its message is the title",
  ],
  'failed-command': ['A test command failed', 'its exit code was not 0, and no fault had killed its container'],
  'malformed-answer': ['Malformed responses', 'a response does not have the form that its request requires'],
  'wrong-answer': [
    'Inconsistent responses',
    'the responses contradict each other in a way that fits no more specific finding',
  ],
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

/** Most severe first. */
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
