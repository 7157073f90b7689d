/**
 * The index on a terminal: how much was tested, what was found, what is new, and what did not pass last night. The page
 * has the rest.
 */
import { auditText } from '../audit/terminal.ts';
import { showForeign } from '../format.ts';
import { verdictLabel } from '../terminal/terminal.ts';
import { verdictOfTone } from '../verdicts.ts';
import { failedLastNight } from './cells.ts';
import type { IndexData } from './data.ts';
import {
  chanceInWords,
  findingTitle,
  frequencyInWords,
  planInWords,
  seenInWords,
  statusInWords,
  statusWords,
} from './finding-words.ts';
import { newsLines } from './news.ts';
import { outliers } from './trends.ts';
import { combinationName, countMarks, headline, lastNightInWords, listedFindings, verdictsInWords } from './words.ts';

const mostFindings = 10;
const mostFailed = 10;

export function indexText(data: IndexData, { colour }: { readonly colour: boolean }): string {
  const news = newsLines(data, outliers(data)).map(
    ({ text, weight }) => `  ${verdictOfTone[weight].mark} ${safe(text)}`,
  );
  const findings = listedFindings(data).map(finding =>
    row(statusWords[finding.status], [
      findingTitle(finding),
      `${frequencyInWords(finding)}; ${seenInWords(finding, data)}`,
      chanceInWords(finding),
      statusInWords(finding),
      ...(finding.smallest ? [planInWords(finding.smallest), finding.smallest.command] : []),
      data.runs[finding.runs.at(-1) ?? -1]?.path ?? '',
    ]),
  );
  const failed = failedLastNight(data).map(({ combination, counts, reason }) =>
    row(countMarks(counts), [`${combinationName(combination)}: ${reason}`]),
  );
  return [
    '',
    `${safe(headline(data))}: ${verdictsInWords(data, data.runs)}`,
    '',
    ...(data.audits ?? []).map(audit => auditText(audit, { colour, width: Infinity })),
    ...section('findings', findings, mostFindings),
    ...section(`not passed${data.isOneInvocation ? '' : ' in the latest nightly run'}`, failed, mostFailed),
    `${verdictLabel(data.verdict, colour)} ${safe(lastNightInWords(data))}`,
    ...news,
    ...(data.scope ?? []).map(line => `  ${safe(line)}`),
    '',
  ].join('\n');
}

const labelWidth = Math.max(...Object.values(statusWords).map(words => words.length));

/** The label, and beside it the lines that are not empty. */
function row(label: string, lines: readonly string[]): string {
  return lines
    .filter(line => line !== '')
    .map((line, at) => `  ${(at === 0 ? label : '').padEnd(labelWidth)}  ${safe(line)}`)
    .join('\n');
}

/** Nothing at all if there are no rows. */
function section(title: string, rows: readonly string[], most: number): readonly string[] {
  if (rows.length === 0) return [];
  const more = rows.length - most;
  return [title, ...rows.slice(0, most), ...(more > 0 ? [`  ... and ${more} more`] : []), ''];
}

function safe(text: string): string {
  return showForeign(text.replaceAll(/\s+/g, ' '), 400);
}
