/**
 * Which guarantees held under which faults, for the latest audit of each system.
 */
import { guarantees } from '../../../../base/claims.ts';
import type { AuditCell, AuditReport } from '../../../audit/schema.ts';
import {
  appearancesInWords,
  auditHeadline,
  commandsOf,
  evidenceInWords,
  findingInWords,
  type MatrixRow,
  reproductionInWords,
  rowsOf,
  sectionsOf,
  stateInWords,
  stateMarks,
} from '../../../audit/words.ts';
import { showForeign } from '../../../format.ts';
import type { IndexData } from '../../../many-runs/data.ts';
import { command } from '../../parts/copy.ts';
import { type Child, element } from '../../parts/dom.ts';
import { frame } from '../../parts/frame.ts';
import type { Context } from '../panel.ts';
import { leadsPart } from './leads.ts';

const hint =
  'A guarantee held if a checker verified it in an episode whose fault took effect, and no episode with such a fault contradicts it. ' +
  '"Seen with" means violated, but no replay has shown that these faults are needed. ' +
  'An episode with several fault families counts for each. The filters do not apply.';

export function audit({ data, state }: Context): HTMLElement | null {
  const { audits = [] } = data;
  return audits.length === 0
    ? null
    : frame({ id: 'audit', title: 'Guarantees', hint, state }, ...audits.map(each => auditPart(each, data)));
}

function auditPart(report: AuditReport, data: IndexData): HTMLElement {
  const heads = Object.entries(guarantees).map(([name, meaning]) =>
    element('th', { scope: 'col' }, name, detail(meaning)),
  );
  const all = rowsOf(report);
  const folded = all.filter(row => !applies(row, report));
  const rows = all
    .filter(row => !folded.includes(row))
    .map(({ label, cells, untested }) => {
      const kinds = report.faults.filter(({ family, effective }) => family === cells[0]?.family && effective > 0);
      const content =
        untested !== null && cells.every(({ was }) => was === null)
          ? [
              element(
                'td',
                { colspan: cells.length, 'data-state': 'untested' },
                `${stateMarks.untested} untested: ${showForeign(untested, 300)}`,
              ),
            ]
          : cells.map(cell => cellPart(cell, report, data));
      return element(
        'tr',
        {},
        element('th', { scope: 'row' }, label, detail(kinds.map(({ kind }) => kind).join(', '))),
        ...content,
      );
    });
  const head = element('thead', {}, element('tr', {}, element('th', { scope: 'col' }, 'faults'), ...heads));
  return element(
    'div',
    { class: 'audit' },
    element('h3', {}, showForeign(auditHeadline(report), 300)),
    element('div', { class: 'scroll-x' }, element('table', {}, head, element('tbody', {}, ...rows))),
    foldedRows(folded),
    ...report.findings.flatMap(finding => [
      element('h4', {}, runLink(findingInWords(finding), finding.run, data), detail(reproductionInWords(finding))),
      element('ul', {}, ...appearancesInWords(finding).map(line => element('li', {}, showForeign(line, 500)))),
      leadsPart(finding, pageOf(finding.run, data)),
      ...commandsOf(finding).map(text => element('p', { class: 'actions' }, ...command(text))),
    ]),
    ...sectionsOf(report).flatMap(({ title, lines }) => [
      element('h4', {}, showForeign(title, 300)),
      element('ul', {}, ...lines.map(line => element('li', {}, showForeign(line, 500)))),
    ]),
  );
}

function applies({ cells }: MatrixRow, { faults }: AuditReport): boolean {
  return cells.some(
    ({ family, state, was, findings }) =>
      family === 'none' ||
      state === 'held' ||
      was !== null ||
      findings.length > 0 ||
      faults.some(each => each.family === family && each.unavailable === null),
  );
}

function foldedRows(rows: readonly MatrixRow[]): HTMLElement | null {
  if (rows.length === 0) return null;
  const items = rows.map(({ label, cells }) => {
    const { reason } = cells.find(({ state }) => state === 'untested') ?? cells[0] ?? {};
    return element('li', {}, `${label}: ${showForeign(reason ?? 'untested', 300)}`);
  });
  const summary = `Untested, because they do not apply to this audit: ${rows.map(({ label }) => label).join(', ')}`;
  return element('details', { class: 'folded' }, element('summary', {}, summary), element('ul', {}, ...items));
}

function cellPart(cell: AuditCell, report: AuditReport, data: IndexData): HTMLElement {
  const { state, was, reason } = cell;
  const findings = cell.findings.flatMap(at => report.findings[at] ?? []);
  const first = findings.find(({ status }) => status !== 'observed') ?? findings[0];
  const prefix = first?.status === 'violated' ? '' : `${first?.status}: `;
  return element(
    'td',
    { 'data-state': state },
    element('strong', {}, `${stateMarks[state]} ${stateInWords(cell)}`),
    was && element('span', { class: 'tag' }, `was ${was}`),
    state === 'held' && detail(evidenceInWords(cell)),
    reason !== null && detail(reason),
    first &&
      element(
        'div',
        {},
        runLink(prefix + first.title, first.run, data),
        findings.length > 1 && ` and ${findings.length - 1} more`,
      ),
    first && state === 'violated' && detail(reproductionInWords(first)),
  );
}

function pageOf(run: string, { runs }: IndexData): string | null {
  return runs.find(({ path }) => path.endsWith(run.replace('../', '')))?.report ?? null;
}

function runLink(text: string, run: string, data: IndexData): Child {
  const href = pageOf(run, data);
  return href ? element('a', { href }, showForeign(text, 300)) : showForeign(text, 300);
}

function detail(text: string): HTMLElement {
  return element('small', {}, showForeign(text, 300));
}
