/**
 * A vertical line at the moment under the pointer, on every canvas with a time axis.
 *
 * The pointer moves often and drawing is expensive, so the line is the CSS background of the canvas: nothing is
 * redrawn.
 */
import { hoverTime } from './hover.ts';
import { isOnAxis, type TimeScale } from './time-scale.ts';

export function moveCrosshair(canvas: HTMLCanvasElement, scale: TimeScale): void {
  const time = hoverTime();
  const x = time === null ? null : scale.x(time);
  canvas.style.background =
    x !== null && isOnAxis(scale, x)
      ? `linear-gradient(var(--faint), var(--faint)) ${Math.round(x)}px 0 / 1px 100% no-repeat`
      : '';
}
