/**
 * The picture of an anomaly as the state asks for it: which order, how many of its steps, and which axis.
 */
import type { Precedence } from '../../../../checker/counterexample/precedence.ts';
import type { PartialLinearization } from '../../../../checker/evidence.ts';
import { element, fill } from '../../parts/dom.ts';
import { textWidth } from '../chart/cut-text.ts';
import { gutter } from '../chart/time-scale.ts';
import type { Context } from '../panel.ts';
import { attemptOf } from './attempt.ts';
import { orderAxis, timeAxis } from './axis.ts';
import type { Bar } from './bars.ts';
import { clamped, startOf, stepOf } from './orders.ts';
import { drawPicture } from './picture.ts';
import { overlappingFaults, sceneOf } from './scene.ts';

interface Shown {
  readonly bars: readonly Bar[];
  /** Empty when no orders were tried. */
  readonly orders: readonly PartialLinearization[];
  readonly anyStart: boolean;
  readonly precedence: Precedence;
}

interface AnomalyPicture {
  readonly element: HTMLElement;
  /** Draws the picture again, in the width that is available now. */
  draw(): void;
}

/** More faults are listed below the picture, but not shaded in it. */
export const mostShades = 5;

export function anomalyPicture(context: Context, shown: Shown): AnomalyPicture {
  const place = element('div', { class: 'picture' });
  const draw = (): void => {
    if (place.clientWidth === 0) return;
    const before = place.querySelector('.scroll')?.scrollLeft ?? 0;
    fill(place, drawn(context, { ...shown, room: place.clientWidth - gutter }));
    revealStep(place, before);
  };
  return { element: place, draw };
}

/** Scrolls a wide picture to the current step, unless that is already in sight. */
function revealStep(place: HTMLElement, before: number): void {
  const scroll = place.querySelector('.scroll');
  const mark = place.querySelector('.mark-step.current circle, .mark-cross circle');
  if (!scroll || scroll.scrollWidth <= scroll.clientWidth) return;
  const x = Number(mark?.getAttribute('cx') ?? 0);
  const room = scroll.clientWidth - gutter;
  const isInSight = x > before + 40 && x < before + room - 40;
  scroll.scrollLeft = isInSight || !mark ? before : x - room / 2;
}

function drawn(
  { report, state }: Context,
  { bars, orders, anyStart, precedence, room }: Shown & { readonly room: number },
): HTMLElement {
  const { hasTimes, faults } = report.data;
  const order = orders[clamped(state.view.order, orders.length)];
  const isTimed = state.view.axis === 'time' && hasTimes;
  const axis = isTimed ? timeAxis({ bars, room, hasTimes }) : orderAxis({ bars, widthOf, room });
  const scene = sceneOf({
    axis,
    bars,
    faults: overlappingFaults(bars, faults).slice(-mostShades),
    widthOf,
    captionWidthOf: bar => 0.92 * textWidth(bar.caption) + 12,
  });
  const start = order ? startOf({ anyStart }, order) : '';
  const attempt = order ? attemptOf({ scene, order, precedence, start, step: stepOf(state.view.step, order) }) : null;
  return drawPicture({ scene, axis, attempt, room });
}

function widthOf(bar: Bar): number {
  return 1.1 * textWidth(bar.words) + textWidth(`#${bar.id}`) + 30;
}
