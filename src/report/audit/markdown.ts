/**
 * An audit as Markdown.
 */
import { guaranteeNames } from '../../base/claims.ts';
import { showForeign } from '../format.ts';
import { leadsInWords } from '../leads/words.ts';
import { markdownBlock, markdownLine, markdownRow } from '../markdown/escape.ts';
import { verdicts } from '../verdicts.ts';
import type { AuditCell, AuditReport } from './schema.ts';
import {
  appearancesInWords,
  auditHeadline,
  commandsOf,
  evidenceInWords,
  findingInWords,
  reproductionInWords,
  rowsOf,
  sectionsOf,
  stateInWords,
} from './words.ts';

export function auditMarkdown(audit: AuditReport): string {
  const rows = rowsOf(audit).map(({ label, cells, untested }) => [
    label,
    ...cells.map((cell, at) => (untested !== null && at === 0 ? `untested: ${untested}` : cellText(cell, audit))),
  ]);
  return [
    `### ${markdownLine(auditHeadline(audit))}`,
    '',
    ...[['faults', ...guaranteeNames], ['---', ...guaranteeNames.map(() => '---')], ...rows].map(cells =>
      markdownRow(cells, 400),
    ),
    '',
    ...audit.findings.flatMap(finding => [
      `**${markdownLine(findingInWords(finding))}**; ${markdownLine(reproductionInWords(finding))}`,
      '',
      ...appearancesInWords(finding).flatMap(line => [`- ${markdownLine(line)}`, '']),
      markdownBlock(commandsOf(finding).join('\n')),
      '',
      ...(finding.leads?.lines.length
        ? [
            markdownBlock(
              leadsInWords(finding)
                .map(line => showForeign(line, 500))
                .join('\n'),
            ),
            '',
          ]
        : []),
    ]),
    ...sectionsOf(audit).flatMap(({ title, lines }) => [
      `#### ${markdownLine(title)}`,
      '',
      ...lines.map(line => `- ${markdownLine(line, 500)}`),
      '',
    ]),
  ].join('\n');
}

function cellText(cell: AuditCell, { findings }: AuditReport): string {
  const titles = [...new Set(cell.findings.map(at => findings[at]?.title))].join('; ');
  if (cell.state === 'held')
    return `${verdicts.pass.emoji} held${cell.isCutShort ? ' (cut short)' : ''}: ${evidenceInWords(cell)}`;
  if (cell.state === 'violated') return `${verdicts.fail.emoji} ${stateInWords(cell)}: ${titles}`;
  return titles === '' ? cell.state : `${cell.state}; observed: ${titles}`;
}
