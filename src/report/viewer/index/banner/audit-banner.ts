/**
 * The first screen of an audit: the same headline with which it ended in the terminal.
 */
import { countsInWords, headlineOf } from '../../../audit/headline.ts';
import type { ReportedFinding } from '../../../audit/schema.ts';
import type { AuditSummary } from '../../../audit/summary.ts';
import { auditHeadline } from '../../../audit/words.ts';
import { showForeign } from '../../../format.ts';
import type { IndexData } from '../../../many-runs/data.ts';
import { verdicts } from '../../../verdicts.ts';
import { command } from '../../parts/copy.ts';
import { element } from '../../parts/dom.ts';
import { logView } from '../../parts/log-view.ts';
import { pageButtons } from '../../parts/page-buttons.ts';
import { hashOf } from '../../parts/state.ts';
import { pageOfRun } from '../run-page.ts';

export function auditBanner(summary: AuditSummary, data: IndexData): HTMLElement {
  const { title, facts, sentences, notes, next, finding } = headlineOf(summary);
  const paragraphs = (lines: readonly string[]): readonly HTMLElement[] =>
    lines.map(line => element('p', {}, showForeign(line, 1_000)));
  const totals = [countsInWords(summary), ...summary.audits.map(auditHeadline)];
  return element(
    'header',
    { id: 'verdict', class: `banner of-audit ${verdicts[summary.verdict].tone}` },
    element('p', { class: 'word' }, summary.verdict.toUpperCase()),
    element('h1', {}, showForeign(title, 300)),
    facts !== null && element('p', { class: 'facts' }, showForeign(facts, 300)),
    element('div', { class: 'sentence' }, ...paragraphs(sentences)),
    element('div', { class: 'notes' }, ...paragraphs(notes)),
    finding && linksOf(finding, data),
    next && element('p', { class: 'actions' }, ...command(next.command)),
    element('p', { class: 'facts totals' }, showForeign(totals.join(' · '), 600)),
    element('p', { class: 'actions' }, ...pageButtons(data.markdown)),
  );
}

function linksOf({ run, incident }: ReportedFinding, data: IndexData): HTMLElement | null {
  const page = pageOfRun(run, data);
  if (page === null) return null;
  const logs = incident && page + hashOf({ ...logView(incident), case: incident.case });
  return element(
    'p',
    { class: 'actions' },
    element('a', { class: 'primary', href: incident ? page + hashOf({ case: incident.case }) : page }, 'Open the run'),
    logs && element('a', { href: logs }, 'Logs at the incident'),
  );
}
