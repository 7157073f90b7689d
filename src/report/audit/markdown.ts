/**
 * An audit as Markdown.
 */
import { guaranteeNames } from '../../base/claims.ts';
import { showForeign } from '../format.ts';
import { leadsInWords } from '../leads/words.ts';
import { markdownBlock, markdownLine, markdownRow } from '../markdown/escape.ts';
import { verdicts } from '../verdicts.ts';
import { cellInWords, lookOf, rowsOf } from './cell-words.ts';
import { countsInWords, headlineOf } from './headline.ts';
import type { AuditCell, AuditReport, ReportedFinding } from './schema.ts';
import type { AuditSummary } from './summary.ts';
import {
  appearancesInWords,
  auditHeadline,
  commandsOf,
  findingInWords,
  reproductionInWords,
  sectionsOf,
} from './words.ts';

/** The headline, and then each system. `scope` is that of a pass. */
export function summaryMarkdown(summary: AuditSummary, scope: readonly string[]): string {
  const { title, facts, sentences, notes, next } = headlineOf(summary);
  const lines = new Set([...(facts === null ? [] : [facts]), sentences.join(' '), ...notes, ...scope]);
  return [
    `## ${summary.verdict.toUpperCase()}: ${markdownLine(title)}`,
    '',
    ...[...lines].filter(line => line !== '').flatMap(line => [markdownLine(line, 2_000), '']),
    ...(next === null ? [] : [markdownBlock(next.command), '']),
    `${verdicts[summary.verdict].emoji} ${countsInWords(summary)}`,
    '',
    ...summary.audits.map(auditMarkdown),
  ].join('\n');
}

export function auditMarkdown(audit: AuditReport): string {
  const rows = rowsOf(audit)
    .filter(({ isShown }) => isShown)
    .map(({ label, cells }) => [label, ...cells.map(cell => cellText(cell, audit))]);
  return [
    `### ${markdownLine(auditHeadline(audit))}`,
    '',
    ...[['faults', ...guaranteeNames], ['---', ...guaranteeNames.map(() => '---')], ...rows].map(cells =>
      markdownRow(cells, 400),
    ),
    '',
    ...audit.findings.flatMap(findingLines),
    ...sectionsOf(audit).flatMap(({ title, lines }) => [
      `#### ${markdownLine(title)}`,
      '',
      ...lines.map(line => `- ${markdownLine(line, 500)}`),
      '',
    ]),
  ].join('\n');
}

function findingLines(finding: ReportedFinding): readonly string[] {
  const leads = leadsInWords(finding).map(line => showForeign(line, 500));
  return [
    `**${markdownLine(findingInWords(finding))}**; ${markdownLine(reproductionInWords(finding))}`,
    '',
    ...(finding.sentences?.length ? [markdownLine(finding.sentences.join(' '), 2_000), ''] : []),
    ...appearancesInWords(finding).flatMap(line => [`- ${markdownLine(line, 500)}`, '']),
    markdownBlock(commandsOf(finding).join('\n')),
    '',
    ...(leads.length === 0 ? [] : [markdownBlock(leads.join('\n')), '']),
  ];
}

function cellText(cell: AuditCell, { findings }: AuditReport): string {
  const titles = [...new Set(cell.findings.map(at => findings[at]?.title))].join('; ');
  const { tone } = lookOf(cell);
  if (tone === 'good') return `${verdicts.pass.emoji} ${cellInWords(cell)}`;
  if (tone === 'bad') return `${verdicts.fail.emoji} ${cellInWords(cell)}: ${titles}`;
  return titles === '' || cell.explainedBy ? cellInWords(cell) : `${cell.state}; observed: ${titles}`;
}
