/**
 * Draws the visible rows: separators, labels, bars, and rings around operations that matter.
 *
 * Shapes repeat what colours say. An `ok` is filled, a `fail` is hollow, and an `info` has a jagged end, followed by a
 * dashed line because it may still take effect.
 */
import type { Report } from '../../../data.ts';
import { clip, font } from '../../parts/canvas.ts';
import { cutToWidth } from '../chart/cut-text.ts';
import type { TimePaint } from '../chart/plot.ts';
import { gutter, margin } from '../chart/time-scale.ts';
import { barDrawing } from './bar-drawing.ts';
import { visibleBars } from './bars.ts';
import { barHeight, type Layout, laneHeight, laneTop, rowAt, rowPadding, rowTop } from './layout.ts';

interface LanesPicture {
  readonly report: Report;
  readonly layout: Layout;
  /** How far the rows are scrolled down. */
  readonly offset: number;
  /** Height for rows, without the time axis. */
  readonly height: number;
  /** Operations that anomalies cite, by id. */
  readonly cited: ReadonlyMap<number, unknown>;
  readonly selected: number | null;
  /** End of the history. */
  readonly last: number;
}

export interface Drawn {
  readonly firstRow: number;
  readonly lastRow: number;
  /** Whether all rows fit into the window. */
  readonly isWhole: boolean;
  /** Whether operations shared a pixel. */
  readonly merged: boolean;
}

export function drawLanes(paint: TimePaint, picture: LanesPicture): Drawn {
  const { context, width, scale } = paint;
  const { report, layout, offset, height, last } = picture;
  const { packing } = layout;
  if (packing.rows === 0) return { firstRow: 0, lastRow: -1, isWhole: true, merged: false };
  const firstRow = rowAt(packing, offset);
  const lastRow = rowAt(packing, offset + height - 1);
  context.save();
  clip(context, { x: 0, y: 0, width, height });
  drawRows(paint, picture, { firstRow, lastRow });
  clip(context, { x: gutter, y: 0, width: width - gutter - margin, height });
  const drawing = barDrawing(paint, report.operations, packing);
  for (let row = firstRow; row <= lastRow; row++) {
    const end = packing.rowLanes[row + 1] as number;
    for (let lane = packing.rowLanes[row] as number; lane < end; lane++) {
      const y = laneTop(packing, row, lane) - offset;
      if (y + barHeight < 0 || y > height) continue;
      drawing.beginLane(lane, y);
      const [start, stop] = [packing.laneIds[lane] as number, packing.laneIds[lane + 1] as number];
      visibleBars(report.operations, packing.ids, { start, end: stop, scale, last }, drawing);
      drawing.endLane();
    }
  }
  context.restore();
  drawRings(paint, picture);
  return { firstRow, lastRow, isWhole: layout.height <= height, merged: drawing.hasMerged() };
}

/** Separators and labels. A row with an operation that an anomaly cites has a mark. */
function drawRows(
  { context, width, colour }: TimePaint,
  { layout: { rows, packing }, offset, cited, selected }: LanesPicture,
  { firstRow, lastRow }: Pick<Drawn, 'firstRow' | 'lastRow'>,
): void {
  const rowOf = (id: number): number => ((packing.laneOf[id] ?? -1) < 0 ? -1 : rows.rowOf(id));
  const marked = new Set([...cited.keys()].map(rowOf));
  const selectedRow = selected === null ? -1 : rowOf(selected);
  context.textBaseline = 'middle';
  for (let row = firstRow; row <= lastRow; row++) {
    const top = rowTop(packing, row) - offset;
    const bottom = rowTop(packing, row + 1) - offset;
    context.fillStyle = colour('grid');
    context.fillRect(0, Math.round(bottom) - 1, width - margin, 1);
    // The label stays visible as long as any part of the row is.
    const y = Math.min(Math.max(top, 0) + rowPadding + laneHeight / 2, bottom - rowPadding - laneHeight / 2);
    if (marked.has(row)) {
      context.fillStyle = colour('bad');
      context.fillText('✗', 0, y);
    }
    context.font = row === selectedRow || marked.has(row) ? `600 ${font}` : font;
    context.fillStyle = colour(row === selectedRow ? 'select' : 'ink');
    context.fillText(cutToWidth(rows.label(row), gutter - 26, context), 16, y);
  }
}

/** Around operations that anomalies cite, and on top of them around the selected one. */
function drawRings(paint: TimePaint, picture: LanesPicture): void {
  const { colour, context } = paint;
  context.save();
  clip(context, { x: gutter - 4, y: 0, width: paint.width - gutter - margin + 8, height: picture.height });
  context.lineWidth = 2;
  context.strokeStyle = colour('bad');
  for (const id of picture.cited.keys()) drawRing(paint, picture, id);
  context.lineWidth = 2.5;
  context.strokeStyle = colour('select');
  if (picture.selected !== null) drawRing(paint, picture, picture.selected);
  context.restore();
}

function drawRing({ context, scale }: TimePaint, picture: LanesPicture, id: number): void {
  const { report, layout, offset, height, last } = picture;
  const { rows, packing } = layout;
  const lane = packing.laneOf[id] ?? -1;
  if (lane < 0) return;
  const y = laneTop(packing, rows.rowOf(id), lane) - offset;
  if (y + barHeight < 0 || y > height) return;
  const begin = scale.x(report.operations.callTime[id] as number);
  const end = scale.x(Math.min(report.operations.returnTime[id] as number, last));
  if (end < gutter || begin > scale.width - margin) return;
  const gap = 1.5;
  const left = Math.max(begin, gutter - 10) - gap;
  const right = Math.min(Math.max(end, begin + 5), scale.width) + gap;
  context.beginPath();
  context.roundRect(left, y - gap, right - left, barHeight + 2 * gap, 4);
  context.stroke();
}
