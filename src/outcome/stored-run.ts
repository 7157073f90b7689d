/**
 * How a run directory counts in a suite. Its own decision is not enough: other cases may have checked the same history, a later
 * attempt may have replaced it, and its files may be corrupt.
 */
import { type ExitCode, exitCode } from '../base/errors.ts';
import type { Decision } from './run.ts';
import { decideSuite, type SuiteRun } from './suite.ts';
import { type Label, labelOf, type RunVerdict } from './verdict.ts';

/** An entry of `cases.json`. */
export interface CaseResult {
  readonly name: string;
  /** `fail (lost-write)` */
  readonly expected: string;
  /** Missing if no history was checked. */
  readonly verdict?: RunVerdict | undefined;
  readonly exit: ExitCode;
  /** `short`: an episode or a run of a regression plan. `retried`: a later run counts instead. */
  readonly kind?: 'short' | 'retried' | undefined;
}

export interface StoredRun extends SuiteRun {
  readonly verdict: Label | 'unfinished';
  readonly reasons: readonly string[];
  /** What the verdict of the run does not tell: corrupt files, and cases that did not come out as expected. */
  readonly surprises: readonly string[];
}

export function decideStored(
  decision: Decision | null,
  cases: readonly CaseResult[],
  corruption: { readonly reason: string; readonly exit: ExitCode } | null,
): StoredRun {
  const checked = cases.flatMap(({ verdict, ...rest }) => (verdict ? [{ ...rest, verdict }] : []));
  const own = checked.length > 0 || !decision ? checked : [{ verdict: decision.got, exit: decision.exit }];
  if (corruption || !decision) {
    const { exit } = decideSuite([...own, { verdict: 'unfinished', exit: corruption?.exit ?? exitCode.software }]);
    const reasons = corruption ? [corruption.reason] : [];
    return { verdict: 'unfinished', exit, reasons, surprises: reasons };
  }
  const unmet = checked.filter(({ exit, kind }) => !kind && exit !== exitCode.pass && exit !== exitCode.interrupted);
  const surprises = unmet.map(({ name, verdict, expected }) => `case ${name}: ${verdict}, expected ${expected}`);
  const failed = decision.got === 'fail' ? undefined : unmet.find(({ verdict }) => verdict === 'fail');
  const stricter = failed ?? (decision.isClean ? unmet[0] : undefined);
  const last = cases.at(-1);
  return {
    verdict: stricter?.verdict ?? labelOf(decision.verdict),
    exit: decideSuite<SuiteRun>(own).exit,
    reasons: stricter ? surprises : decision.verdict.reasons,
    surprises,
    ...(last?.kind === 'short' && { group: last.name }),
    ...(last?.kind === 'retried' && decision.retry !== null && { wasRetried: true }),
  };
}
