/**
 * A canvas with the shared time axis. It follows the visible time range, shades the faults, shows the crosshair, and
 * understands the gestures of `gestures.ts`.
 *
 * A canvas that is far outside the window is not drawn until it comes near: there are many panels and one reader.
 */
import { type Canvas, createCanvas, type Paint } from '../../parts/canvas.ts';
import type { Context } from '../panel.ts';
import { drawFaults } from './fault-shade.ts';
import { bindGestures, type Selection, type TimePoint } from './gestures.ts';
import { moveCrosshair, onHoverTime } from './hover.ts';
import { plotRange, type TimePaint } from './plot.ts';
import { isNarrow, type TimeScale, tickLabel, timeScale, timeTicks } from './time-scale.ts';

interface TimeCanvasOptions {
  readonly context: Context;
  readonly height: number;
  readonly label: string;
  readonly draw: (paint: TimePaint) => void;
  /** Called when the pointer moves; null when it leaves. */
  readonly onPoint?: (point: TimePoint | null) => void;
  readonly onClick?: (point: TimePoint) => void;
}

/** Space for `drawTimeAxis` below a plot. Faults are not shaded there. */
export const axisHeight = 20;

export function timeCanvas({ context, height, label, draw, onPoint, onClick }: TimeCanvasOptions): Canvas {
  const { report, state } = context;
  const paper = matchMedia('print');
  let isNear = false;
  let isStale = false;
  let selection: Selection | null = null;
  const scaleOf = (width: number): TimeScale => timeScale(state.view, width);
  const inner = createCanvas({
    height,
    label,
    draw: paint => {
      isStale = !isNear && !paper.matches;
      if (isStale) return;
      const scale = scaleOf(paint.width);
      drawFaults({ ...paint, scale }, report.data.faults, { top: 0, height: paint.height - axisHeight });
      paint.context.save();
      draw({ ...paint, scale });
      paint.context.restore();
      if (selection) drawSelection(paint, selection);
      moveCrosshair(canvas, scale);
    },
  });
  const canvas = inner.element;
  canvas.classList.add('time');
  new IntersectionObserver(
    entries => {
      isNear = entries.at(-1)?.isIntersecting ?? false;
      if (isNear && isStale) inner.redraw();
    },
    { rootMargin: '300px' },
  ).observe(canvas);
  state.watch(['from', 'to'], inner.redraw);
  onHoverTime(() => {
    if (isNear && !isStale) moveCrosshair(canvas, scaleOf(canvas.clientWidth));
  });
  bindGestures({
    canvas,
    state,
    scale: () => scaleOf(canvas.clientWidth),
    onPoint: point => onPoint?.(point),
    onClick: point => onClick?.(point),
    onSelection: chosen => {
      selection = chosen;
      inner.redraw();
    },
  });
  return inner;
}

/** Draws the time axis at the lower edge of the canvas, and a vertical line for each label. */
export function drawTimeAxis({ context, colour, scale, height }: TimePaint, hasTimes: boolean): void {
  const { left, right } = plotRange(scale.width);
  const y = height - axisHeight;
  // Labels have more digits when the view is zoomed in, so there is room for fewer of them.
  const widest = context.measureText(tickLabel(scale.to, (scale.to - scale.from) / 10, hasTimes)).width;
  const wanted = Math.floor((right - left) / Math.max(isNarrow ? 60 : 100, widest + 30));
  context.save();
  context.textBaseline = 'top';
  for (const { time, label } of timeTicks(scale, { wanted, hasTimes })) {
    const x = Math.round(scale.x(time)) + 0.5;
    context.fillStyle = colour('grid');
    context.fillRect(x - 0.5, 0, 1, y + 4);
    context.fillStyle = colour('faint');
    const half = context.measureText(label).width / 2;
    context.fillText(label, Math.min(Math.max(x - half, left), scale.width - 2 * half), y + 5);
  }
  context.fillStyle = colour('line');
  context.fillRect(left, Math.round(y), right - left, 1);
  context.restore();
}

function drawSelection({ context, colour, height }: Paint, { left, right }: Selection): void {
  context.fillStyle = colour('selection');
  context.fillRect(left, 0, right - left, height);
  context.fillStyle = colour('select');
  context.fillRect(left, 0, 1, height);
  context.fillRect(right - 1, 0, 1, height);
}
