/**
 * The verdicts of each combination of system, workload and nemesis, night by night. A cell opens the list of its runs.
 */
import { groupBy } from '../../../../base/group-by.ts';
import { countOf } from '../../../../base/text.ts';
import { showForeign } from '../../../format.ts';
import { type ByNight, cellsOf, countVerdicts } from '../../../many-runs/cells.ts';
import type { Combination, IndexData, IndexRun } from '../../../many-runs/data.ts';
import { nightLabel } from '../../../many-runs/night.ts';
import { combinationName } from '../../../many-runs/words.ts';
import { verdicts } from '../../../verdicts.ts';
import { button, element, fill } from '../../parts/dom.ts';
import { frame } from '../../parts/frame.ts';
import { tableHead } from '../../parts/table.ts';
import type { Context } from '../panel.ts';
import { runCard } from '../run-card.ts';
import { filters } from '../state.ts';
import { verdictMarksOf } from '../verdict-mark.ts';
import { bindArrowKeys } from './arrow-keys.ts';

const hint =
  'Number of runs per verdict, most severe first. A dot means that there was no run. Click a cell to see its runs.';

export function grid(context: Context): HTMLElement | null {
  // One audit has no nights to compare.
  if (context.data.summary) return null;
  const { state } = context;
  const scroller = element('div', { class: 'scroll-x grid-scroll' });
  state.watch([...filters, 'cell'], () => {
    const shown = context.shown();
    const { scrollLeft } = scroller;
    const focused = document.activeElement?.getAttribute('data-cell');
    fill(scroller, shown.length === 0 ? element('p', {}, 'No runs match the filters.') : gridTable(context));
    scroller.scrollLeft = scrollLeft;
    buttonOf(scroller, focused)?.focus();
  });
  requestAnimationFrame(() => {
    // The last nights are the most interesting ones.
    scroller.scrollLeft = scroller.scrollWidth;
    buttonOf(scroller, state.view.cell)?.scrollIntoView({ block: 'center' });
  });
  bindArrowKeys(scroller);
  return frame({ id: 'grid', title: 'Results by night', hint, state }, scroller);
}

function buttonOf(scroller: HTMLElement, cell: string | null | undefined): HTMLElement | undefined {
  return [...scroller.querySelectorAll<HTMLElement>('[data-cell]')].find(({ dataset }) => dataset['cell'] === cell);
}

/** The name of a cell in links. */
function cellName(night: string, combination: Combination): string {
  return `${night}, ${combinationName(combination)}`;
}

function gridTable(context: Context): HTMLElement {
  const { data } = context;
  const cells = cellsOf(data, context.shown());
  const rows = [...data.combinations.keys()].filter(at => cells[at]?.some(runs => runs.length > 0));
  const nights = data.nights.map((night, at) =>
    element(
      'th',
      { scope: 'col', class: nightClass(data, at), title: night },
      nightLabel(night),
      at === data.nights.length - 1 ? element('span', { class: 'faint' }, ' last') : null,
    ),
  );
  return element(
    'table',
    { class: 'grid' },
    tableHead(element('th', { scope: 'col', class: 'about faint' }, 'workload, nemesis'), ...nights),
    ...Array.from(groupBy(rows, at => data.combinations[at]?.system).values(), group =>
      element('tbody', {}, systemRow(group, data), ...group.flatMap(at => gridRow(at, cells[at]!, context))),
    ),
  );
}

function nightClass({ nights }: IndexData, night: number): string {
  return night === nights.length - 1 ? 'night last' : 'night';
}

function systemRow([first]: readonly number[], data: IndexData): HTMLElement {
  const { system, planted } = data.combinations[first as number] as Combination;
  const tag = planted ? element('span', { class: 'tag' }, 'planted bug') : null;
  return element(
    'tr',
    { class: 'system' },
    element('th', { class: 'about' }, showForeign(system, 60), tag),
    ...data.nights.map((_, night) => element('td', { class: nightClass(data, night) })),
  );
}

/** The row of a combination, and below it the runs of its open cell. */
function gridRow(at: number, row: ByNight, context: Context): readonly HTMLElement[] {
  const { data, state } = context;
  const about = data.combinations[at] as Combination;
  const open = row.find(
    (runs, night) => runs.length > 0 && state.view.cell === cellName(data.nights[night] ?? '', about),
  );
  const first = element(
    'tr',
    { class: 'combination' },
    element('th', { scope: 'row', class: 'about' }, showForeign(`${about.workload}, ${about.nemesis}`, 60)),
    ...row.map((runs, night) => gridCell(runs, about, night, context)),
  );
  return open ? [first, openRow(open, context)] : [first];
}

function gridCell(runs: readonly IndexRun[], about: Combination, night: number, { data, state }: Context): HTMLElement {
  const kind = nightClass(data, night);
  if (runs.length === 0) return element('td', { class: `${kind} faint`, 'aria-label': 'no run' }, '·');
  const counts = countVerdicts(runs);
  const name = cellName(data.nights[night] ?? '', about);
  const isOpen = state.view.cell === name;
  const words = counts.map(({ verdict, count }) => `${count} ${verdict}`).join(', ');
  const label = showForeign(`${nightLabel(data.nights[night] ?? '')}, ${combinationName(about)}: ${words}`, 300);
  const marks = element('span', { role: 'img', 'aria-label': label }, ...verdictMarksOf(counts));
  const cell = button([marks], () => state.set({ cell: isOpen ? '' : name }), {
    class: `cell ${verdicts[counts[0]?.verdict ?? 'pass'].tone}`,
    title: label,
    'aria-expanded': String(isOpen),
    'data-cell': name,
    tabindex: -1,
  });
  return element('td', { class: kind }, cell);
}

const mostCards = 20;

/** The runs with the gravest verdict come first. */
function openRow(runs: readonly IndexRun[], { data, state }: Context): HTMLElement {
  const sorted = countVerdicts(runs).flatMap(({ verdict }) => runs.filter(run => run.verdict === verdict));
  const more = sorted.length - mostCards;
  const content = element(
    'div',
    { class: 'opened-runs' },
    button('close', () => state.set({ cell: '' }), { class: 'close screen-only' }),
    ...sorted.slice(0, mostCards).map(run => runCard(data, run)),
    more > 0 ? element('p', { class: 'faint' }, `${countOf(more, 'more run')} in the table below.`) : null,
  );
  return element('tr', { class: 'opened' }, element('td', { colspan: data.nights.length + 1 }, content));
}
