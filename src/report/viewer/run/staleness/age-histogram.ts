/**
 * How many stale reads were how old: a bar for each bin of a logarithmic scale.
 */
import { showCount } from '../../../../base/text.ts';
import type { Staleness } from '../../../../checker/measure/staleness/staleness.ts';
import { showRoundDuration } from '../../../format.ts';
import { element } from '../../parts/dom.ts';
import { numberCell } from '../../parts/table.ts';

export function ageHistogram(bins: Staleness['histogram']): HTMLElement {
  const highest = Math.max(...bins.map(({ count }) => count));
  const rows = bins.map(({ upTo, count }) =>
    element(
      'tr',
      {},
      element('th', { scope: 'row', class: 'number' }, `up to ${showRoundDuration(upTo)}`),
      element('td', { class: 'bars' }, horizontalBar(count / highest)),
      numberCell(count === 0 ? '' : showCount(count)),
    ),
  );
  return element('table', { class: 'ages' }, element('tbody', {}, ...rows));
}

/** A bar of this part of the full width. */
export function horizontalBar(part: number): HTMLElement {
  const bar = element('span', { class: part === 0 ? 'age-bar empty' : 'age-bar' });
  bar.style.width = `${part * 100}%`;
  return bar;
}
