/**
 * What the bars of the lanes mean.
 */
import { element, svg } from '../../parts/dom.ts';
import { outcomeMeanings } from '../operations/words.ts';

export function laneLegend({ hasAnomalies }: { readonly hasAnomalies: boolean }): HTMLElement {
  const ok = path('ok', 'M4 2h18a3 3 0 0 1 3 3v4a3 3 0 0 1-3 3H4a3 3 0 0 1-3-3V5a3 3 0 0 1 3-3z');
  const fail = svg('rect', { x: 1.75, y: 2.75, width: 22.5, height: 8.5, rx: 3, class: 'fail' });
  const info = path('info', 'M4 2h12l-3 1.7 3 1.6-3 1.7 3 1.7-3 1.6 3 1.7H4a3 3 0 0 1-3-3V5a3 3 0 0 1 3-3zM18 7h8');
  return element(
    'ul',
    { class: 'lane-legend flow plain-list' },
    entry(ok, `ok: ${outcomeMeanings.ok}`),
    entry(fail, `fail: ${outcomeMeanings.fail}`),
    entry(info, 'info: outcome unknown; along the dashed line it may still take effect'),
    hasAnomalies && entry(ring('cited'), 'part of an anomaly'),
    entry(ring('chosen'), 'selected'),
  );
}

function path(kind: string, d: string): SVGElement {
  return svg('path', { d, class: kind });
}

function ring(kind: string): SVGElement {
  return svg('rect', { x: 1.5, y: 1.5, width: 23, height: 11, rx: 3, class: kind });
}

function entry(shape: SVGElement, meaning: string): HTMLElement {
  return element(
    'li',
    {},
    svg('svg', { width: 26, height: 14, viewBox: '0 0 26 14', 'aria-hidden': 'true' }, shape),
    meaning,
  );
}
