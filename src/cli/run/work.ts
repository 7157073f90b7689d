/**
 * What a call of `ordeal run` has to do, planned and not begun: rounds of cases, or episodes.
 */
import type { CallRun } from '../../report/call/call.ts';
import type { CaseOutcome, PlannedCase } from '../../session/cases.ts';
import type { PoolOptions } from '../../session/pool/pool.ts';
import type { RunRequest } from '../../config/request.ts';

export interface Work {
  /** For `--dry-run`, and so that a mistake shows before the first run. */
  readonly plans: readonly ShownPlan[];
  run(context: WorkContext): Promise<readonly CallRun[]>;
}

export interface ShownPlan extends PlannedCase {
  /** What was asked for, where `--explain` shows it. */
  readonly request?: RunRequest;
}

export interface WorkContext extends Required<Omit<PoolOptions, 'meter' | 'onNotice'>> {
  readonly quiet: boolean;
  /** For results. Progress goes to standard error. */
  readonly stream: NodeJS.WriteStream;
  /** Aborted when the time of `--for` has passed. */
  readonly timeIsUp: AbortSignal;
  /** How much of the time of `--for` is left; undefined without that flag. */
  readonly leftMs: () => number | undefined;
  /** To be called after each run. Returns lines to print, such as the name of a new regression plan. */
  readonly onOutcome: (outcome: CaseOutcome) => string;
  /** To be called with the function that prints a notice without disturbing the display of progress. */
  readonly onShown: (notice: (sentence: string) => void) => void;
}
