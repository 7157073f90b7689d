/**
 * What was found, each defect once: whether it is new, where it was seen, how often, and since when.
 */
import { countOf } from '../../../../base/text.ts';
import { showForeign } from '../../../format.ts';
import type { Combination, IndexData, IndexFinding, IndexRun } from '../../../many-runs/data.ts';
import {
  chanceInWords,
  frequencyInWords,
  isNews,
  planInWords,
  statusInWords,
  statusWords,
} from '../../../many-runs/finding-words.ts';
import { nightLabel } from '../../../many-runs/night.ts';
import { showMinute } from '../../../many-runs/show.ts';
import { listedFindings } from '../../../many-runs/words.ts';
import { command } from '../../parts/copy.ts';
import { button, element, svg } from '../../parts/dom.ts';
import { frame } from '../../parts/frame.ts';
import { dataTable, showMoreButton } from '../../parts/table.ts';
import { type Context, placeName, showRuns } from '../panel.ts';
import { reportLink } from '../run-card.ts';
import { findingName } from '../shown.ts';

const hint =
  'One row per finding: new ones first, then by severity. "Frequency" counts only runs that could have found it: same system, workload and ' +
  'nemesis, with a conclusive result. In the nightly strip, filled means seen, hollow ' +
  'means tested but not seen, and a dot means not tested.';

const rowsAtFirst = 12;

export function findings({ data, state }: Context): HTMLElement | null {
  if (listedFindings(data).length === 0) return null;
  const rows = listedFindings(data).map(finding => findingRow(finding, { data, state }));
  const linked = rows.findIndex(({ id }) => id === state.view.at);
  const shown = Math.max(rowsAtFirst, linked + 1);
  const table = dataTable('findings', ['', 'finding', 'frequency', 'by night'], rows.slice(0, shown));
  const more = showMoreButton(table, rows.slice(shown), { noun: 'finding', rowOf: row => row });
  more?.classList.add('show-more', 'screen-only');
  return frame({ id: 'findings', title: 'Findings', hint, state }, element('div', { class: 'scroll-x' }, table), more);
}

function findingRow(finding: IndexFinding, { data, state }: Pick<Context, 'data' | 'state'>): HTMLElement {
  const { status, title, signature, planted, quarantinedUntil, runs, smallest, example } = finding;
  const [first, last] = [data.runs[runs[0] ?? -1], data.runs[runs.at(-1) ?? -1]];
  const showThem = (): void => showRuns(state, { finding: findingName(finding) });
  const badge = isNews(finding) ? 'badge news-badge' : `badge s-${status}`;
  return element(
    'tr',
    { id: placeName('finding', findingName(finding)) },
    element('td', {}, element('span', { class: badge }, statusWords[status])),
    element(
      'td',
      { class: 'what' },
      element('strong', {}, showForeign(title, 80)),
      ` on ${showForeign(finding.system, 120)}`,
      planted ? element('span', { class: 'tag' }, 'planted bug') : null,
      quarantinedUntil
        ? element('span', { class: 'tag' }, `quarantined until ${showForeign(quarantinedUntil, 20)}`)
        : null,
      example === undefined ? null : element('div', { class: 'example' }, showForeign(example, 400)),
      ...combinationLines(finding, data).map(line => element('div', { class: 'faint' }, line)),
      element('div', { class: 'faint' }, element('code', {}, showForeign(signature, 160))),
      smallest && element('div', { class: 'faint smallest' }, planInWords(smallest)),
      smallest && element('p', { class: 'actions' }, ...command(smallest.command)),
    ),
    element(
      'td',
      {},
      frequencyInWords(finding),
      ...[chanceInWords(finding), statusInWords(finding)].map(line => element('div', { class: 'faint' }, line)),
      button(`show ${countOf(runs.length, 'run')}`, showThem, { class: 'link screen-only' }),
    ),
    element(
      'td',
      { class: 'when' },
      nightStrip(finding, data),
      momentLine(runs.length > 1 ? 'first' : 'seen', first),
      runs.length > 1 ? momentLine('last', last) : null,
    ),
  );
}

function momentLine(which: string, run: IndexRun | undefined): HTMLElement | null {
  return run ? element('div', { class: 'moment' }, `${which} `, reportLink(run, showMinute(run.startedAt))) : null;
}

const mostCombinations = 3;

/** `lin-kv, partition-halves` */
function combinationLines({ combinations }: IndexFinding, data: IndexData): readonly string[] {
  const lines = combinations.slice(0, mostCombinations).map(at => {
    const { workload, nemesis } = data.combinations[at] as Combination;
    return showForeign(`${workload}, ${nemesis}`, 120);
  });
  const more = combinations.length - lines.length;
  return more > 0 ? [...lines, `and ${more} more`] : lines;
}

const mostNights = 30;
const step = 11;

/**
 * The last nights: a filled square if it was seen, a hollow one if it was tested and not seen, a dot if it was not
 * tested.
 */
function nightStrip({ nights }: IndexFinding, data: IndexData): SVGElement {
  const from = Math.max(0, nights.length - mostNights);
  const marks = nights.slice(from).map(({ seen, tested }, at) => {
    const result = tested === 0 ? 'not tested' : `seen in ${seen} of ${countOf(tested, 'run')}`;
    const x = at * step;
    return svg(
      'g',
      {},
      svg('title', {}, `${nightLabel(data.nights[from + at] ?? '')}: ${result}`),
      svg('rect', { x, y: 0, width: step, height: 12, class: 'target' }),
      tested === 0
        ? svg('circle', { cx: x + 5, cy: 6, r: 1.2, class: 'untested' })
        : svg('rect', { x: x + 1, y: 2, width: 8, height: 8, rx: 1.5, class: seen > 0 ? 'seen' : 'tested' }),
    );
  });
  const seenNights = nights.filter(({ seen }) => seen > 0).length;
  const label = `seen in ${seenNights} of ${countOf(nights.length, 'night')}`;
  const width = marks.length * step;
  return svg(
    'svg',
    { class: 'strip', width, height: 12, viewBox: `0 0 ${width} 12`, role: 'img', 'aria-label': label },
    ...marks,
  );
}
