/**
 * Log lines as a table, with all nodes in one column or a column for each node. Lines that were written while the
 * selected operation ran have a mark at their side.
 */

import type { Report } from '../../../data.ts';
import { showForeign, showTime } from '../../../format.ts';
import { element } from '../../parts/dom.ts';
import { dataTable } from '../../parts/table.ts';
import { nodeName } from '../chart/node-look.ts';
import type { selectedDuring } from '../operations/selection.ts';
import { operationWords } from '../operations/words.ts';
import type { LogEntry } from './merge-logs.ts';

interface LogTable {
  readonly shown: readonly LogEntry[];
  /** Whether each node has a column of its own. */
  readonly columns: boolean;
  /** The selected operation. */
  readonly during: ReturnType<typeof selectedDuring>;
}

const longestLine = 2000;

export function logTable({ data, operations }: Report, { shown, columns, during }: LogTable): HTMLElement {
  const { logs, header, hasTimes } = data;
  const nameOf = (log: number): HTMLElement => {
    const node = logs[log]?.node ?? '';
    return nodeName(node, header.nodes.indexOf(node));
  };
  const heads = columns ? logs.map((_, log) => nameOf(log)) : ['node', 'line'];
  const rows = shown.map((entry, at) => {
    const before = shown[at - 1];
    const isSameTime = before?.time === entry.time && before.log === entry.log;
    const time = entry.stamped && !isSameTime ? timeWords(entry, hasTimes) : '';
    const isWithin = during !== null && entry.time >= during.from && entry.time <= during.to;
    const line = element('td', { class: 'line' }, lineText(entry));
    return element(
      'tr',
      { class: `log-${entry.kind}${isWithin ? ' within' : ''}` },
      element('td', { class: 'time' }, time),
      ...(columns
        ? logs.map((_, log) => (log === entry.log ? line : element('td')))
        : [element('td', { class: 'node' }, nameOf(entry.log)), line]),
    );
  });
  // An operation that was invoked before the first line has no place of its own.
  const invoked = during === null ? -1 : shown.findIndex(({ time }) => time >= during.from);
  if (during && invoked >= 0 && during.from >= (shown[0]?.time ?? 0)) {
    const words = `operation #${during.id} ${operationWords(operations, during.id)} is invoked`;
    const cell = element('td', { colspan: 1 + heads.length }, `▸ ${showTime(during.from, hasTimes)}: ${words}`);
    rows.splice(invoked, 0, element('tr', { class: 'operation' }, cell));
  }
  return dataTable(columns ? 'log-lines by-column' : 'log-lines', ['time', ...heads], rows);
}

/** `12.345 s`, or `≈ 12 s` where the log says only the second. */
function timeWords({ kind, time, until }: LogEntry, hasTimes: boolean): string {
  const isExact = kind === 'gap' || until === time;
  return isExact ? showTime(time, hasTimes) : `≈ ${Math.round((time + until) / 2e9)} s`;
}

function lineText({ kind, text }: LogEntry): string {
  const shown = showForeign(text, longestLine);
  return kind === 'mark' ? `ordeal: ${shown}` : kind === 'gap' ? `… ${shown} …` : shown;
}
