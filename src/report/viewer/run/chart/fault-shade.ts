/**
 * How faults are drawn behind every chart with a time axis: shaded when they took effect, hatched when they had no
 * effect, and as a dotted outline when that was not measured.
 *
 * How it can mislead: the shade lasts from the command that breaks something to the command that repairs it. The effect
 * may begin later and last longer.
 */
import type { ReportFault } from '../../../data.ts';
import { type Box, colour } from '../../parts/canvas.ts';
import { hatch } from './hatch.ts';
import { plotRange, type TimePaint } from './plot.ts';
import type { TimeScale } from './time-scale.ts';

interface Rows {
  readonly top: number;
  readonly height: number;
}

export function drawFaults({ context, scale }: TimePaint, faults: readonly ReportFault[], rows: Rows): void {
  for (const fault of faults) {
    const box = faultBox(fault, scale, rows);
    if (box) drawFault(context, fault, box);
  }
}

/**
 * The place of a fault, or null when it is outside the visible time. A fault without an end lasts to the end of the
 * run.
 */
export function faultBox(fault: ReportFault, scale: TimeScale, { top, height }: Rows): Box | null {
  const { left, right } = plotRange(scale.width);
  const begin = Math.max(scale.x(fault.beginTime), left);
  const end = Math.min(fault.endTime === null ? right : scale.x(fault.endTime), right);
  if (begin > right || end < left) return null;
  // Even the shortest fault must be visible.
  return { x: begin, y: top, width: Math.max(end - begin, 2), height };
}

export function drawFault(context: CanvasRenderingContext2D, { tookEffect }: ReportFault, box: Box): void {
  const { x, y, width, height } = box;
  if (tookEffect === true) {
    context.fillStyle = colour('fault-shade');
    context.fillRect(x, y, width, height);
  } else if (tookEffect === false) {
    const area = new Path2D();
    area.rect(x, y, width, height);
    hatch(context, { area, box, colour: colour('fault-hatch'), gap: 8 });
  } else {
    context.save();
    context.strokeStyle = colour('fault');
    context.setLineDash([2, 3]);
    context.strokeRect(x + 0.5, y + 0.5, Math.max(width - 1, 1), Math.max(height - 1, 1));
    context.restore();
  }
}
