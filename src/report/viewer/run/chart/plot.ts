/**
 * The plot: the part of a canvas in which time is drawn, between the labels on the left and the margin on the right.
 */
import { clip, type Paint } from '../../parts/canvas.ts';
import { gutter, margin, type TimeScale } from './time-scale.ts';

export interface TimePaint extends Paint {
  readonly scale: TimeScale;
}

/** In CSS pixels. */
export function plotRange(width: number): { readonly left: number; readonly right: number } {
  return { left: gutter, right: Math.max(width - margin, gutter + 1) };
}

/** Clips what `draw` draws to the plot, with `spare` more pixels on either side for marks that lie on its edge. */
export function insidePlot({ context, width, height }: Paint, draw: () => void, spare = 0): void {
  const { left, right } = plotRange(width);
  context.save();
  clip(context, { x: left - spare, y: 0, width: right - left + 2 * spare, height });
  draw();
  context.restore();
}
