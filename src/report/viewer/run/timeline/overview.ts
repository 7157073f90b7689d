/**
 * The drawing of the timeline: how many operations ended, the faults with their names, the phases, and a frame around
 * the visible time range.
 */
import type { Report, ReportFault } from '../../../data.ts';
import { showForeign } from '../../../format.ts';
import { type Box, clip, type Paint, type Point } from '../../parts/canvas.ts';
import { linearScale } from '../chart/axes.ts';
import { binsOver, endTimes } from '../chart/bins.ts';
import { drawFault, drawFaults, faultBox } from '../chart/fault-shade.ts';
import { drawOutcomeStack, outcomeStack } from '../chart/outcome-stack.ts';
import { plotRange } from '../chart/plot.ts';
import { type TimeScale, timeScale, timeTicks } from '../chart/time-scale.ts';
import type { Span, State } from '../state.ts';
import { faultRows, nextInRow } from './fault-rows.ts';

interface Overview {
  readonly height: number;
  readonly scale: (width: number) => TimeScale;
  readonly draw: (paint: Paint, visible: Span) => void;
  /** The fault whose bar is at this point, or null. */
  readonly faultAt: (point: Point, width: number) => ReportFault | null;
}

const small = '11px system-ui, sans-serif';
const labelRow = 15;
const stripHeight = 26;
const stripBottom = labelRow + stripHeight;
const mostRows = 4;
const below = 3;

export function createOverview({ data, operations }: Report, { whole, main }: Pick<State, 'whole' | 'main'>): Overview {
  const rows = faultRows(data.faults, mostRows);
  const freeUntil = nextInRow(data.faults, rows).map(time => Math.min(time, whole.to));
  const rowCount = Math.max(0, ...rows.map(row => row + 1));
  const rowHeight = rowCount <= 2 ? 15 : rowCount === 3 ? 12 : 10;
  const scale = (width: number): TimeScale => timeScale(whole, width);
  const barOf = (at: number, width: number): Box | null =>
    faultBox(data.faults[at] as ReportFault, scale(width), {
      top: stripBottom + 2 + (rows[at] as number) * rowHeight,
      height: rowHeight - 2,
    });
  const drawStill = (paint: Paint): void => {
    const { context, colour, width } = paint;
    const { left, right } = plotRange(width);
    const time = scale(width);
    const box = { x: left, y: labelRow, width: right - left, height: stripHeight };
    context.fillStyle = colour('card');
    context.fillRect(box.x, box.y, box.width, box.height);
    drawFaults({ ...paint, scale: time }, data.faults, { top: box.y, height: box.height });
    const step = ((whole.to - whole.from) / box.width) * 3;
    const stackIn = (span: Span) => outcomeStack(endTimes(operations), binsOver({ ...span, step }), whole);
    // The final reads come all at once. To their scale, nothing could be seen of the rest.
    const y = linearScale(stackIn(main).highest, { top: labelRow + 2, bottom: stripBottom });
    context.save();
    clip(context, box);
    drawOutcomeStack(paint, stackIn(whole), { scale: time, y, box });
    context.restore();
    context.font = small;
    drawRowName(paint, 'operations', labelRow + stripHeight / 2);
    if (rowCount > 0) drawRowName(paint, 'faults', stripBottom + 2 + rowHeight / 2);
    drawMoments(paint, time, data);
    data.faults.forEach((fault, at) => {
      const bar = barOf(at, width);
      if (bar) drawFaultBar(paint, fault, bar, time.x(freeUntil[at] as number) - bar.x);
    });
  };
  const still = drawnOnce(drawStill);
  return {
    height: stripBottom + rowCount * rowHeight + below,
    scale,
    draw: (paint, visible) => {
      still(paint);
      const time = scale(paint.width);
      drawFrame(paint, time.x(visible.from), time.x(visible.to));
    },
    faultAt: ({ x, y }, width) =>
      data.faults.find((_, at) => {
        const bar = barOf(at, width);
        return bar && y >= bar.y && y < bar.y + bar.height && x >= bar.x - 3 && x <= bar.x + bar.width + 3;
      }) ?? null,
  };
}

/** Only the frame moves. Everything else is drawn once for each size and each theme, and copied from then on. */
function drawnOnce(draw: (paint: Paint) => void): (paint: Paint) => void {
  const copy = document.createElement('canvas');
  let drawnFor = '';
  return paint => {
    const { context, colour } = paint;
    const { width, height } = context.canvas;
    const wanted = `${width} ${height} ${colour('page')} ${colour('ink')}`;
    const inner = copy.getContext('2d');
    if (inner && wanted !== drawnFor) {
      drawnFor = wanted;
      [copy.width, copy.height] = [width, height];
      inner.setTransform(context.getTransform());
      inner.font = context.font;
      draw({ ...paint, context: inner });
    }
    context.save();
    context.setTransform(1, 0, 0, 1, 0, 0);
    context.drawImage(copy, 0, 0);
    context.restore();
  };
}

function drawRowName({ context, colour }: Paint, name: string, middle: number): void {
  context.fillStyle = colour('faint');
  context.textAlign = 'right';
  context.textBaseline = 'middle';
  context.fillText(name, plotRange(0).left - 8, middle);
  context.textAlign = 'left';
}

/** Phases without a label: their begin is the begin or the end of the run. */
const unnamed: ReadonlySet<string> = new Set(['start', 'stop']);

/** Labels the phases, and times where there is room between them. */
function drawMoments(paint: Paint, scale: TimeScale, { phases, hasTimes }: Report['data']): void {
  const { context, colour } = paint;
  const taken: Span[] = [];
  const { left, right } = plotRange(scale.width);
  context.textBaseline = 'middle';
  const label = (text: string, at: number, align: 'after' | 'before' | 'around'): boolean => {
    const width = context.measureText(text).width;
    const from = Math.max(left, { after: at + 4, before: at - 4 - width, around: at - width / 2 }[align]);
    const to = from + width;
    // The names of two phases must not change places.
    if (align === 'before' && taken.some(other => other.from > from)) return false;
    if (to > right + 10 || taken.some(other => from < other.to + 8 && other.from < to + 8)) return false;
    taken.push({ from, to });
    context.fillText(text, from, labelRow / 2);
    return true;
  };
  for (const { name, time } of phases.filter(phase => !unnamed.has(phase.name))) {
    const text = name.replace('-', ' ');
    const x = Math.round(scale.x(time));
    context.fillStyle = colour('ink');
    if (label(text, x, 'after') || label(text, x, 'before')) context.fillRect(x, 2, 1, labelRow - 2);
    context.fillRect(x, labelRow, 1, stripHeight);
  }
  context.fillStyle = colour('faint');
  for (const { time, label: text } of timeTicks(scale, { wanted: Math.floor((right - left) / 140), hasTimes })) {
    const x = Math.round(scale.x(time));
    if (label(text, x, 'around')) context.fillRect(x, labelRow - 2, 1, 3);
  }
}

/** `room`: the width until the next bar of the row. */
function drawFaultBar({ context, colour }: Paint, fault: ReportFault, bar: Box, room: number): void {
  drawFault(context, fault, bar);
  if (fault.tookEffect !== null) {
    context.strokeStyle = colour('fault');
    context.lineWidth = 1;
    context.strokeRect(bar.x + 0.5, bar.y + 0.5, Math.max(bar.width - 1, 1), bar.height - 1);
  }
  const kind = showForeign(fault.kind, 30);
  const names = [`${fault.id} ${kind} ${showForeign(fault.description, 60)}`, `${fault.id} ${kind}`, `${fault.id}`];
  const widthOf = (text: string): number => context.measureText(text).width + 8;
  const inside = names.find(name => widthOf(name) <= bar.width);
  // A name that is longer than its bar would be crossed by its edge, so it stands beside it.
  const beside = names.find(name => widthOf(name) <= room - bar.width);
  const text = inside ?? beside;
  if (text === undefined) return;
  const x = bar.x + 4 + (inside === undefined ? bar.width : 0);
  context.textBaseline = 'middle';
  // A halo keeps the hatching away from the letters.
  context.strokeStyle = colour('page');
  context.lineWidth = 3;
  context.lineJoin = 'round';
  context.strokeText(text, x, bar.y + bar.height / 2 + 0.5);
  context.fillStyle = colour('ink');
  context.fillText(text, x, bar.y + bar.height / 2 + 0.5);
}

/** A frame with two handles around the visible time range. The rest is dimmed. */
function drawFrame({ context, colour, width, height }: Paint, left: number, right: number): void {
  const plot = plotRange(width);
  const bottom = height - below;
  context.save();
  context.globalAlpha = 0.65;
  context.fillStyle = colour('page');
  context.fillRect(plot.left, labelRow, left - plot.left, bottom - labelRow);
  context.fillRect(right, labelRow, plot.right - right, bottom - labelRow);
  context.restore();
  context.strokeStyle = colour('select');
  context.lineWidth = 1.5;
  context.strokeRect(left, labelRow, Math.max(right - left, 1), bottom - labelRow);
  context.fillStyle = colour('select');
  for (const x of [left - 4, right]) {
    context.beginPath();
    context.roundRect(x, labelRow + stripHeight / 2 - 9, 4, 18, x === right ? [0, 3, 3, 0] : [3, 0, 0, 3]);
    context.fill();
  }
}
