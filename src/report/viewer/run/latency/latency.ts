/**
 * How long operations took, on a log scale: a mark for each operation when few are visible, quantiles when many are.
 *
 * How it can mislead: while the store is down, clients wait and invoke less. The worse the store, the fewer of its slow
 * operations are in this chart.
 */
import { countBelow } from '../../../../base/bisect.ts';
import { countOf, showCount } from '../../../../base/text.ts';
import type { ReportOperations } from '../../../data.ts';
import { showDuration, showRoundDuration } from '../../../format.ts';
import type { Canvas } from '../../parts/canvas.ts';
import { element, fill } from '../../parts/dom.ts';
import { frame } from '../../parts/frame.ts';
import { remembered } from '../../parts/remembered.ts';
import { decadesAround, decadeTicks, drawVerticalAxis, logScale } from '../chart/axes.ts';
import { type Bins, binsOver, latencyBuckets, roundStep } from '../chart/bins.ts';
import { type LegendEntry, legend } from '../chart/legend.ts';
import { insidePlot, plotRange, type TimePaint } from '../chart/plot.ts';
import { axisHeight, drawTimeAxis, timeCanvas } from '../chart/time-canvas.ts';
import { timeScale } from '../chart/time-scale.ts';
import { momentWords, withTimeTip } from '../chart/time-tip.ts';
import { operationTip } from '../operations/operation-tip.ts';
import type { Context } from '../panel.ts';
import { drawLatencyBands, quantilesInBins } from './bands.ts';
import { drawLatencyDots, type LatencyPlace, latencyY, noEnd, operationNear } from './dots.ts';

/** When more operations are visible, quantiles say more than dots. */
const mostDots = 10_000;
const top = 32;

/** Null for a history without times. */
export function latency(context: Context): HTMLElement | null {
  const { report, state } = context;
  const { data, operations } = report;
  if (!data.hasTimes || operations.length === 0) return null;
  const legends = element('div');
  const status = element('p', { class: 'chart-status', role: 'status' });
  const plot = createPlot(context);
  let nearest: number | null = null;
  let hasDots: boolean | null = null;
  const describe = (): void => {
    const { first, end, hasDots: dots } = plot.visible();
    const count = countOf(end - first, 'operation');
    status.textContent = dots ? `each of ${count}` : `quantiles of those among ${count} that ended ok`;
    if (dots !== hasDots) fill(legends, legend(dots ? dotEntries : bandEntries));
    hasDots = dots;
  };
  const canvas: Canvas = timeCanvas({
    context,
    height: 230,
    label: 'latency of operations by the time of their invocation',
    draw: paint => {
      plot.draw(paint, nearest);
      describe();
    },
    onPoint: point => {
      const found = point && hasDots ? operationNear(operations, point, plot.place(canvas)) : null;
      canvas.element.style.cursor = found === null ? '' : 'pointer';
      if (found === nearest) return;
      nearest = found;
      canvas.redraw();
    },
    onClick: () => {
      if (nearest !== null) state.set({ operation: nearest });
    },
  });
  state.watch(['operation'], canvas.redraw);
  const chart = withTimeTip({
    canvas: canvas.element,
    scale: () => timeScale(state.view, canvas.element.clientWidth),
    describe: time => {
      if (nearest !== null) return operationTip(report, nearest);
      return hasDots === false ? [...momentWords(data, time), ...plot.quantilesAt(time)] : null;
    },
  });
  return frame(
    {
      id: 'latency',
      title: 'Latency',
      hint: 'Time from invocation to completion, on a log scale. Zoom in to see each operation as a mark, and click it.',
      state,
    },
    element('div', { class: 'chart-words flow' }, legends, status),
    chart,
  );
}

const dotEntries: readonly LegendEntry[] = [
  { swatch: 'ok-dot', label: 'ok' },
  { swatch: 'fail-cross', label: 'fail' },
  { swatch: 'info-triangle', label: 'info, when the client gave up' },
];
const bandEntries: readonly LegendEntry[] = [
  { swatch: 'line', label: 'p50' },
  { swatch: 'band', label: 'p50 to p95' },
  { swatch: 'dashes', label: 'p99' },
  { swatch: 'thin', label: 'maximum' },
];

function createPlot({ report, state }: Context) {
  const { operations } = report;
  // Not before the first drawing, because it takes a while for a million operations.
  const measured = remembered(() => ({ buckets: latencyBuckets(operations), ...latencyRange(operations) }));
  const visible = () => {
    const first = countBelow(operations.callTime, state.view.from);
    const end = countBelow(operations.callTime, state.view.to + 1);
    return { first, end, hasDots: end - first <= mostDots };
  };
  const yOf = (height: number) => logScale(measured(), { top, bottom: height - axisHeight - 6 });
  let step = 1e9;
  const draw = (paint: TimePaint, nearest: number | null): void => {
    const y = yOf(paint.height);
    const place: LatencyPlace = { scale: paint.scale, y };
    drawVerticalAxis(paint, [...decadeTicks(measured(), y), { y: noEnd, label: 'no end' }], 'latency');
    drawTimeAxis(paint, report.data.hasTimes);
    const { hasDots, ...range } = visible();
    const { from, to } = state.view;
    const { left, right } = plotRange(paint.width);
    step = roundStep(((to - from) / (right - left)) * 5);
    const bins = binsOver({ from, to, step });
    const drawBands = () => drawLatencyBands(paint, quantilesInBins(operations, measured().buckets, bins), { bins, y });
    if (!hasDots) insidePlot(paint, drawBands);
    const drawMarks = (): void => {
      if (hasDots) drawLatencyDots(paint, operations, { ...range, ...place });
      for (const id of [nearest, state.view.operation]) {
        if (id !== null && id < operations.length) circle(paint, operations, id, place);
      }
    };
    insidePlot(paint, drawMarks, 4);
  };
  return {
    visible,
    draw,
    place: ({ element: { clientWidth, clientHeight } }: Canvas): LatencyPlace => ({
      scale: timeScale(state.view, clientWidth),
      y: yOf(clientHeight),
    }),
    quantilesAt: (time: number) =>
      quantileWords(operations, measured().buckets, binsOver({ from: time, to: time, step })),
  };
}

function latencyRange({ length, callTime, returnTime }: ReportOperations) {
  let [least, most] = [Infinity, 0];
  for (let id = 0; id < length; id++) {
    const duration = (returnTime[id] as number) - (callTime[id] as number);
    if (duration === Infinity) continue;
    if (duration < least) least = duration;
    if (duration > most) most = duration;
  }
  return decadesAround(Math.min(Math.max(least, 1e3), 1e9), Math.max(most, 1e3));
}

function circle({ context, colour }: TimePaint, operations: ReportOperations, id: number, place: LatencyPlace): void {
  context.strokeStyle = colour('select');
  context.lineWidth = 2;
  context.beginPath();
  context.arc(place.scale.x(operations.callTime[id] as number), latencyY(operations, id, place), 7, 0, 2 * Math.PI);
  context.stroke();
}

function quantileWords(operations: ReportOperations, buckets: Uint8Array, bins: Bins): readonly HTMLElement[] {
  const [quantiles] = quantilesInBins(operations, buckets, bins);
  if (!quantiles) return [element('p', {}, 'no operation ended ok')];
  const { p50, p95, p99, max, count } = quantiles;
  const values = Object.entries({ p50, p95, p99, maximum: max }).map(
    ([name, value]) => `${name} ${showDuration(value)}`,
  );
  return [values.join(', '), `${showCount(count)} ok in ${showRoundDuration(bins.step)}`].map(words =>
    element('p', {}, words),
  );
}
