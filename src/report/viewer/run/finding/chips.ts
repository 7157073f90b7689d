/**
 * What else is known about a run, each fact in a few words.
 */
import { countOf, showCount, showPercent } from '../../../../base/text.ts';
import type { CheckResult } from '../../../../checker/checker.ts';
import type { ReportData } from '../../../data.ts';
import { showDuration, showForeign } from '../../../format.ts';
import { markOf } from '../../../verdicts.ts';
import { element } from '../../parts/dom.ts';

export function chips(data: ReportData): HTMLElement {
  return element(
    'ul',
    { class: 'chips flow plain-list' },
    ...data.results.filter(({ isMeasure }) => !isMeasure).map(resultChip),
    ...measured(data).map(text => element('li', {}, text)),
  );
}

function resultChip(result: CheckResult): HTMLElement {
  const { checker, validity, summary } = result;
  return element(
    'li',
    { class: validity },
    element('span', { class: 'mark', role: 'img', 'aria-label': validity }, markOf(result).mark),
    element('strong', {}, checker),
    ` ${showForeign(summary, 300)}`,
  );
}

function measured({ results, staleness, availability, operationCount: all }: ReportData): readonly string[] {
  const { ok, refused, fail, info } = availability.total;
  const operationCount = ok + refused + fail + info;
  // Final reads and cold keys are not measured.
  const which = operationCount === all ? 'operations' : 'workload operations';
  const { stale = 0, age = null } = staleness ?? {};
  return [
    ...(stale > 0 && age ? [`${countOf(stale, 'stale read')}, up to ${showDuration(age.max)} old`] : []),
    ...(results.some(({ isMeasure }) => isMeasure)
      ? [`availability: ${showPercent(availability.answered)} of ${showCount(operationCount)} ${which}`]
      : []),
  ];
}
