/**
 * Diagonal lines in place of a filled area, so that areas can be told apart without colour. The lines are aligned to
 * the canvas, not to the area, so they continue in neighbouring areas.
 */
import type { Box } from '../../parts/canvas.ts';
import { svg } from '../../parts/dom.ts';

interface Hatch {
  readonly area: Path2D;
  /** Encloses the area. */
  readonly box: Box;
  readonly colour: string;
  /** Distance between two lines, in pixels. */
  readonly gap: number;
  /** @default 1 */
  readonly thickness?: number;
}

export function hatch(context: CanvasRenderingContext2D, { area, box, colour, gap, thickness = 1 }: Hatch): void {
  if (!(box.width > 0 && box.height > 0)) return;
  context.save();
  context.clip(area);
  context.strokeStyle = colour;
  context.lineWidth = thickness;
  context.beginPath();
  // On each line, x + y is a multiple of the gap.
  const last = box.x + box.width + box.y + box.height;
  for (let sum = Math.ceil((box.x + box.y) / gap) * gap; sum <= last; sum += gap) {
    context.moveTo(sum - box.y, box.y);
    context.lineTo(sum - box.y - box.height, box.y + box.height);
  }
  context.stroke();
  context.restore();
}

/** The same for SVG: the fill of faults that had no effect. The page has one, outside of the panels, which may be hidden. */
export function hatchPattern(): SVGElement {
  const tile = { width: 8, height: 8, patternUnits: 'userSpaceOnUse', patternTransform: 'rotate(45)' };
  const line = svg('line', { class: 'fault-hatch', x1: 0, y1: 0, x2: 0, y2: 8 });
  return svg(
    'svg',
    { width: 0, height: 0, display: 'block', 'aria-hidden': 'true' },
    svg('pattern', { id: 'no-effect', ...tile }, line),
  );
}
