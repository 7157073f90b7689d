/**
 * What the journals of a job have about one case, regression plan or audited system.
 */
import type { Execution } from '../execution.ts';
import type { EntryOf } from '../schema.ts';

export interface Progress {
  /** What each shard of an audit found to apply. */
  readonly surveys: readonly EntryOf<'audit'>[];
  /** The probes that ran to their end, in order. */
  readonly probes: readonly Execution[];
  /** The executions that count. */
  readonly counted: readonly Execution[];
  /** The episodes and replays among those. */
  readonly episodes: readonly Execution[];
  /** Whether every shard of the job is there. */
  readonly isWhole: boolean;
}
