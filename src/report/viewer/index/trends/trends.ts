/**
 * Measurements over the nights: a row of small charts for each combination. All charts have the same nights.
 */
import { showForeign } from '../../../format.ts';
import { type ByNight, cellsOf } from '../../../many-runs/cells.ts';
import { type Combination, type IndexData, type IndexRun, undated } from '../../../many-runs/data.ts';
import { measures, outliers } from '../../../many-runs/trends.ts';
import { combinationName } from '../../../many-runs/words.ts';
import { element, fill } from '../../parts/dom.ts';
import { frame } from '../../parts/frame.ts';
import { whenVisible } from '../../parts/when-visible.ts';
import { type Context, placeName } from '../panel.ts';
import { filters } from '../state.ts';
import { chart } from './chart.ts';

const hint =
  'A dot is a run, a cross a failed run, and a ring a run without a clear verdict; click it to open its report. The line connects ' +
  'the medians of the nights, and the number is the median of last night. Every chart begins at 0 and has a scale of its own.';

export function trends(context: Context): HTMLElement | null {
  const { data, state } = context;
  if (data.nights.filter(night => night !== undated).length < 2) return null;
  const unusual = outliers(data);
  const rows = data.combinations.map((_, at) => {
    const names = unusual.flatMap(({ combination, measure }) => (combination === at ? [measure.name] : []));
    return trendRow(data, at, new Set(names));
  });
  const list = element('div', { class: 'trends' });
  state.watch(filters, () => {
    const cells = cellsOf(data, context.shown().filter(isMeasured));
    fill(list, ...rows.flatMap((row, at) => (cells[at]!.some(runs => runs.length > 0) ? [row.element] : [])));
    for (const [at, row] of rows.entries()) row.show(cells[at]!);
  });
  return frame({ id: 'trends', title: 'Trends', hint, state }, list);
}

function isMeasured(run: IndexRun): boolean {
  return measures.some(({ name }) => run.measures[name] !== null);
}

/** The charts of a combination. They are drawn when they come near the window. */
function trendRow(
  data: IndexData,
  combination: number,
  unusual: ReadonlySet<string>,
): { readonly element: HTMLElement; readonly show: (runs: ByNight) => void } {
  const about = data.combinations[combination] as Combination;
  const charts = element('div', { class: 'charts' });
  let runs: ByNight = [];
  const refresh = whenVisible(charts, () =>
    fill(charts, ...measures.map(measure => chart({ data, runs, measure, isOutlier: unusual.has(measure.name) }))),
  );
  const title = element(
    'h3',
    {},
    showForeign(about.system, 80),
    element('span', { class: 'faint' }, ` ${showForeign(`${about.workload}, ${about.nemesis}`, 100)}`),
  );
  return {
    element: element('div', { class: 'trend', id: placeName('trend', combinationName(about)) }, title, charts),
    show: next => {
      runs = next;
      refresh();
    },
  };
}
