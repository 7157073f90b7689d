/**
 * What the marks of a chart mean.
 */
import { element, svg } from '../../parts/dom.ts';

/** Each swatch can be recognised without its colour. */
type Swatch = keyof typeof shapes;

export interface LegendEntry {
  readonly swatch: Swatch;
  readonly label: string;
  /** Explains the label in a sentence. */
  readonly title?: string;
}

export function legend(entries: readonly LegendEntry[]): HTMLElement {
  return element(
    'ul',
    { class: 'chart-legend flow plain-list' },
    ...entries.map(({ swatch, label, title }) => element('li', { title }, swatchOf(swatch), label)),
  );
}

export function swatchOf(swatch: Swatch): SVGElement {
  return svg(
    'svg',
    { class: `chart-swatch ${swatch}`, width: 20, height: 12, viewBox: '0 0 20 12', 'aria-hidden': 'true' },
    ...shapes[swatch](),
  );
}

/** The swatch of a fault, by whether it took effect. */
export function effectSwatch(tookEffect: boolean | null): Swatch {
  return tookEffect === null ? 'unmeasured' : tookEffect ? 'effective' : 'no-effect';
}

const box = (): SVGElement => svg('rect', { x: 1, y: 1, width: 18, height: 10, class: 'box' });
const lines = (d: string): SVGElement => svg('path', { d, class: 'lines' });
const slants = 'M1 7 7 1M1 11 11 1M5 11 15 1M9 11 19 1M13 11 19 5M17 11 19 9';

const shapes = {
  'ok-area': () => [box()],
  'fail-area': () => [box()],
  'info-area': () => [box(), lines(slants)],
  'ok-dot': () => [svg('circle', { cx: 10, cy: 6, r: 3.5, class: 'box' })],
  'fail-cross': () => [lines('M6.5 2.5l7 7m0-7l-7 7')],
  'info-triangle': () => [lines('M10 2l4.5 8h-9z')],
  line: () => [lines('M1 6h18')],
  band: () => [box()],
  dashes: () => [lines('M1 6h18')],
  thin: () => [lines('M1 6h18')],
  effective: () => [box()],
  'no-effect': () => [box(), lines(slants)],
  unmeasured: () => [box()],
} as const satisfies Readonly<Record<string, () => readonly SVGElement[]>>;
