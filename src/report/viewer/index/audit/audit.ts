/**
 * Which guarantees held under which faults, for the latest audit of each system, with its findings and its details.
 */
import { headlineOf } from '../../../audit/headline.ts';
import type { AuditReport, ReportedFinding } from '../../../audit/schema.ts';
import {
  appearancesInWords,
  auditHeadline,
  commandsOf,
  findingInWords,
  reproductionInWords,
  sectionsOf,
} from '../../../audit/words.ts';
import { showForeign } from '../../../format.ts';
import type { IndexData } from '../../../many-runs/data.ts';
import { command } from '../../parts/copy.ts';
import { element } from '../../parts/dom.ts';
import { frame } from '../../parts/frame.ts';
import type { Context } from '../panel.ts';
import { pageOfRun } from '../run-page.ts';
import { leadsPart } from './leads.ts';
import { matrixPart } from './matrix.ts';

export function audit({ data, state }: Context): HTMLElement | null {
  const { audits = [] } = data;
  return audits.length === 0
    ? null
    : frame({ id: 'audit', title: 'Guarantees', state }, ...audits.map(each => auditPart(each, data)));
}

function auditPart(report: AuditReport, data: IndexData): HTMLElement {
  const isNamedAbove = data.summary?.audits.length === 1;
  const sections = sectionsOf(report).flatMap(({ title, lines }) => [
    element('h3', {}, showForeign(title, 300)),
    list(lines),
  ]);
  const scope = data.summary && data.scope?.length ? [element('h3', {}, 'Scope'), list(data.scope)] : [];
  return element(
    'div',
    { class: 'audit' },
    !isNamedAbove && element('h3', {}, showForeign(auditHeadline(report), 300)),
    ...matrixPart(report, data),
    ...report.findings.map(finding => findingPart(finding, data)),
    element('details', { class: 'more' }, element('summary', {}, 'Claims, changes and notes'), ...scope, ...sections),
  );
}

function findingPart(finding: ReportedFinding, data: IndexData): HTMLElement {
  const href = pageOfRun(finding.run, data);
  const first = data.summary && headlineOf(data.summary).finding;
  const isExplainedAbove = first?.run === finding.run && first.signature === finding.signature;
  const title = showForeign(findingInWords(finding), 300);
  return element(
    'article',
    { class: 'audit-finding' },
    element('h3', {}, href ? element('a', { href }, title) : title),
    element('small', {}, showForeign(reproductionInWords(finding), 300)),
    !isExplainedAbove && element('p', {}, showForeign((finding.sentences ?? []).join(' '), 2_000)),
    list(appearancesInWords(finding)),
    leadsPart(finding, href),
    ...commandsOf(finding).map(text => element('p', { class: 'actions' }, ...command(text))),
  );
}

function list(lines: readonly string[]): HTMLElement | null {
  return lines.length === 0 ? null : element('ul', {}, ...lines.map(line => element('li', {}, showForeign(line, 500))));
}
