/**
 * Everything else that was found: the other keys of the finding that is shown, and the other findings, one press away.
 */
import { inNumericOrder } from '../../../../base/text.ts';
import { inOneLine } from '../../../../diagnosis/words.ts';
import { showForeign } from '../../../format.ts';
import { button, element } from '../../parts/dom.ts';
import type { Context } from '../panel.ts';
import { anomalyOfCase, casesOf } from './cases.ts';

/** So many keys are listed at once; the others unfold. */
const mostAtOnce = 12;

export function otherCases(context: Context): HTMLElement | null {
  const cases = casesOf(context.report);
  if (cases.length < 2) return null;
  const groups = context.report.data.diagnosis.findings.map(finding => {
    const items = cases
      .flatMap((one, at) => (one.finding === finding ? [{ one, at }] : []))
      .toSorted((left, right) => inNumericOrder(String(left.one.key), String(right.one.key)))
      .map(({ one, at }, place) =>
        caseButton(context, at, one.key === null ? `example ${place + 1}` : `key ${showForeign(String(one.key), 24)}`),
      );
    const more = items.slice(mostAtOnce);
    return element(
      'li',
      {},
      element('strong', {}, inOneLine(finding)),
      ...items.slice(0, mostAtOnce),
      more.length === 0 ? null : element('details', {}, element('summary', {}, `${more.length} more`), ...more),
    );
  });
  const list = element('ul', { class: 'plain-list' }, ...groups);
  return element('nav', { class: 'others', 'aria-label': 'all findings' }, list);
}

/** Shows a case, and beside it the proof for the same key. */
function caseButton({ report, state }: Context, at: number, label: string): HTMLElement {
  const show = (): void => {
    const anomaly = anomalyOfCase(report, at);
    state.set({ case: at, ...(anomaly >= 0 ? { anomaly, order: 0, step: null } : {}) });
  };
  return button(label, show, { 'aria-current': String(state.view.case === at) });
}
