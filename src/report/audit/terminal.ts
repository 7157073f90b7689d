/**
 * An audit on a terminal.
 */
import { guaranteeNames } from '../../base/claims.ts';
import { showCount } from '../../base/text.ts';
import { showForeign } from '../format.ts';
import { leadsInWords } from '../leads/words.ts';
import type { AuditCell, AuditReport } from './schema.ts';
import {
  appearancesInWords,
  auditHeadline,
  commandsOf,
  findingInWords,
  reproductionInWords,
  rowsOf,
  sectionsOf,
  stateInWords,
  stateMarks,
} from './words.ts';

export function auditText(audit: AuditReport): string {
  const isOld = audit.cells.some(({ episodes, succeeded }) => episodes > 0 && succeeded === undefined);
  const counted = isOld ? (['operations', 'faults'] as const) : (['succeeded', 'faults', 'failovers'] as const);
  const rows = rowsOf(audit).map(({ label, cells, untested }) => {
    if (untested !== null) return columns([label, `${stateMarks.untested} untested: ${untested}`]);
    const counts = counted.map(key => showCount(Math.max(...cells.map(cell => cell[key] ?? 0))));
    return columns([label, ...cells.map(cellText), counts.join(' / ')]);
  });
  const findings = audit.findings.flatMap(finding => [
    '',
    `${stateMarks[finding.status === 'observed' ? 'not claimed' : 'violated']} ${findingInWords(finding)}`,
    `  ${reproductionInWords(finding)}`,
    ...[...appearancesInWords(finding), ...commandsOf(finding), ...leadsInWords(finding)].map(line => `  ${line}`),
  ]);
  const sections = sectionsOf(audit).flatMap(({ title, lines }) => ['', title, ...lines.map(line => `  ${line}`)]);
  const lines = [
    auditHeadline(audit),
    '',
    columns(['faults', ...guaranteeNames, isOld ? 'ops / faults' : 'ok ops / faults / failovers']),
    ...rows,
    ...legendOf(audit),
    ...findings,
    ...sections,
    '',
  ];
  return lines.map(line => showForeign(line.replaceAll(/\s*\n\s*/g, ' '), 500)).join('\n');
}

function cellText(cell: AuditCell): string {
  const { state, verified, isCutShort, isSeenWith } = cell;
  if (state === 'violated' && !isSeenWith) return `${stateMarks[state]} VIOLATED`;
  const count = state === 'held' && verified !== undefined ? ` ${showCount(verified)}` : '';
  return `${stateMarks[state]} ${stateInWords(cell)}${count}${isCutShort ? '*' : ''}`;
}

function legendOf({ cells }: AuditReport): readonly string[] {
  const lines = [
    cells.some(({ state, verified }) => state === 'held' && verified) &&
      'counts: writes read back, responses checked for consistency and for integrity, replicas compared, nodes recovered',
    cells.some(({ isSeenWith }) => isSeenWith) &&
      'seen with: violated, but no replay has shown that these faults are needed',
    cells.some(({ isCutShort }) => isCutShort) && '* cut short; see the notes below',
  ];
  return lines.flatMap(line => (line ? `  ${line}` : []));
}

function columns(cells: readonly string[]): string {
  return `  ${cells.map(cell => cell.padEnd(13)).join(' ')}`.trimEnd();
}
