/**
 * What the replays of an audit show about the findings of its baseline.
 */
import { groupBy } from '../base/group-by.ts';
import { signaturesOf } from '../diagnosis/signature.ts';
import type { Baseline, EarlierFinding } from './audit-schema.ts';
import type { Execution } from './execution.ts';

export function withReplays(baseline: Baseline, executions: readonly Execution[]): Baseline {
  const replays = groupBy(executions, ({ replayOf }) => replayOf);
  const findings = (baseline.findings ?? []).map((finding): EarlierFinding => {
    const own = replays.get(finding.run) ?? [];
    const hasFailed = own.some(({ violations }) =>
      violations.some(each => signaturesOf(each).includes(finding.signature)),
    );
    const clean = own.filter(each => isCleanReplay(each, finding)).length;
    return { ...finding, clean, state: hasFailed ? 'still failing' : stateAfter(clean, finding) };
  });
  return { ...baseline, findings };
}

/** It ran in full, and the faults that the finding needs took effect. */
function isCleanReplay(
  { result, held, violations, begun, isCutShort }: Execution,
  { guarantee, kinds }: EarlierFinding,
): boolean {
  const isClean = held.includes(guarantee) || (result.verdict === 'pass' && violations.length === 0);
  return isClean && !isCutShort && kinds.every(kind => begun.some(each => each.kind === kind && each.effective > 0));
}

export function stateAfter(clean: number, { cleanBefore, needed }: EarlierFinding): EarlierFinding['state'] {
  return clean === 0 ? 'not retried' : cleanBefore + clean >= needed ? 'fixed' : 'not reproduced';
}
