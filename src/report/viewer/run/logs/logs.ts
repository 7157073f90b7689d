/**
 * The lines that all nodes logged in the visible time, in order of time.
 */
import { countOf, showCount } from '../../../../base/text.ts';
import type { ReportData } from '../../../data.ts';
import { showForeign, showTime } from '../../../format.ts';
import { button, element, fill, select } from '../../parts/dom.ts';
import { frame } from '../../parts/frame.ts';
import { whenVisible } from '../../parts/when-visible.ts';
import { centredOn } from '../chart/show-span.ts';
import { type Focus, focusOf } from '../operations/focus.ts';
import { selectedDuring } from '../operations/selection.ts';
import type { Context } from '../panel.ts';
import { logTable } from './log-table.ts';
import { type ChosenLines, chooseLines, type LogEntry, mergeLogs } from './merge-logs.ts';

const mostLines = 500;

export function logs(context: Context): HTMLElement | null {
  const { report, state } = context;
  if (report.data.logs.every(({ lines }) => lines.length === 0)) return null;
  const text = element('input', { type: 'search', id: 'logs-text', placeholder: 'search the logs' });
  const layout = select('logs-layout', [
    { value: 'merged', label: 'one column' },
    { value: 'columns', label: 'one column per node' },
  ]);
  const summary = element('p', { class: 'aside', 'aria-live': 'polite' });
  const box = element('div', { class: 'scroll-box', tabindex: 0, role: 'region', 'aria-label': 'node logs' });
  const panel = frame(
    {
      id: 'logs',
      title: 'Node logs',
      hint: 'Log lines of all nodes in the visible range. A line without a timestamp stays below the line that it follows in its file.',
      state,
    },
    element(
      'p',
      { class: 'controls' },
      element('label', {}, 'containing ', text),
      element('label', {}, 'layout ', layout),
    ),
    summary,
    box,
    undatedLogs(report.data),
  );
  let entries: readonly LogEntry[] | null = null;
  const refresh = whenVisible(panel, () => {
    entries ??= mergeLogs(report.data.logs);
    const { from, to } = state.view;
    const focus = focusOf(report, state.view);
    const chosen = chooseLines(entries, { from, to, text: text.value, focus: focus.time, most: mostLines });
    const { shown } = chosen;
    const during = selectedDuring(report, state.view, state.view);
    fill(summary, ...summaryWords(context, chosen, text.value, focus));
    box.hidden = shown.length === 0;
    fill(box, logTable(report, { shown, columns: layout.value === 'columns', during }));
  });
  text.addEventListener('input', refresh);
  layout.addEventListener('change', refresh);
  state.watch(['from', 'to', 'operation', 'anomaly'], refresh);
  return panel;
}

function summaryWords(
  { report, state }: Context,
  chosen: ChosenLines,
  text: string,
  focus: Focus,
): readonly (Node | string)[] {
  const { shown, inTime, matching, nearest } = chosen;
  const { hasTimes } = report.data;
  const containing = text === '' ? '' : ` containing “${showForeign(text, 60)}”`;
  if (matching === 0) {
    if (nearest === null) return [text === '' ? 'No lines in the visible range.' : `No lines${containing} in any log.`];
    return [
      `No lines${containing} in the visible range. The nearest is at ${showTime(nearest.time, hasTimes)}: `,
      button('go there', () => state.set(centredOn(nearest.time, state.view))),
    ];
  }
  const count = text === '' ? countOf(matching, 'line') : `${showCount(matching)} of ${countOf(inTime, 'line')}`;
  const all = `${count} in the visible range${text === '' ? '' : ` ${matching === 1 ? 'contains' : 'contain'} “${showForeign(text, 60)}”`}`;
  const [first, last] = [shown[0], shown.at(-1)];
  if (shown.length >= matching || !first || !last) return [`${all}.`];
  const range = `${showTime(first.time, hasTimes)} to ${showTime(last.time, hasTimes)}`;
  return [
    `${all}; the ${showCount(shown.length)} around ${focus.words} are shown, ${range}. `,
    button(`zoom in on ${focus.words}`, () => state.set({ from: first.time, to: last.time })),
  ];
}

/** Logs in which no line has a timestamp. It is not known which of their lines belong to the visible time. */
function undatedLogs({ logs: all }: ReportData): HTMLElement | null {
  const undated = all.filter(({ lines }) => lines.length > 0 && lines.every(({ time }) => time === null));
  if (undated.length === 0) return null;
  const boxes = undated.map(({ node, lines, leftOut }) => {
    const shown = lines.slice(0, mostLines);
    const rest = lines.length - shown.length + (leftOut?.count ?? 0);
    return element(
      'details',
      {},
      element('summary', {}, `${showForeign(node, 60)}: ${countOf(lines.length, 'line')} without a timestamp`),
      element('pre', { class: 'scroll-box' }, shown.map(line => showForeign(line.text, 2000)).join('\n')),
      rest > 0 ? element('p', { class: 'aside' }, `${countOf(rest, 'more line')} not shown.`) : null,
    );
  });
  return element('div', {}, ...boxes);
}
