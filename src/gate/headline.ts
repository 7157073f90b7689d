/**
 * What a run came to, in the words in which somebody repeats it: the first line of every report.
 */
import { sum } from '../base/sum.ts';
import { showCount } from '../base/text.ts';
import { showError } from '../checker/measure/frequent-error.ts';
import { nodeDied } from '../checker/violations.ts';
import type { Judgement } from '../judge/judging.ts';
import { isAllKnown } from './quarantine.ts';
import type { RunVerdict } from './run-verdict.ts';

const longestError = 80;

export function headlineOf(
  verdict: RunVerdict,
  judgement: Pick<Judgement, 'results' | 'coverage' | 'diagnosis'>,
  hasCrashed = false,
): string {
  switch (verdict) {
    case 'fail':
      if (isAllKnown(judgement.diagnosis))
        return hasCrashed ? nodeDied.title : 'More was wrong than could be compared with the quarantine';
      if (!judgement.results.some(({ validity }) => validity === 'invalid')) return nodeDied.title;
      return judgement.diagnosis.findings[0]?.title ?? 'Something went wrong that cannot happen';
    case 'error':
      return 'The test itself failed';
    case 'unknown':
      return 'No violation found, but not everything was checked';
    case 'vacuous':
      return whatCameInstead(judgement) ?? 'Not everything was tested that should have been';
    case 'limit':
      return 'A threshold was crossed';
    default:
      return judgement.diagnosis.findings.length === 0 ? 'No violation found' : 'Only known findings';
  }
}

/** `No write succeeded: 259 × temporarily-unavailable`; null when operations of every kind succeeded. */
function whatCameInstead({ coverage, diagnosis }: Pick<Judgement, 'coverage' | 'diagnosis'>): string | null {
  const asked = Object.entries(coverage.functions).filter(([, counts]) => counts.asked > 0);
  const failed = asked.flatMap(([name, { ok }]) => (ok === 0 ? [name] : []));
  if (failed.length === 0) return null;
  const what = failed.length === asked.length ? 'operation' : failed.join(' or ');
  const total = sum(failed.map(name => coverage.functions[name]!.asked));
  // An error that other operations had too, or only a few of these, is not the reason.
  const error = diagnosis.errors.find(
    ({ functions, count }) => functions.every(name => failed.includes(name)) && 3 * count > total,
  );
  const came = error ? `: ${showCount(error.count)} × ${showError(error.text, longestError)}` : '';
  return `No ${what} succeeded${came}`;
}
