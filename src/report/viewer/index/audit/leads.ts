/** Below a finding: when it went wrong, and its leads. Each links to that moment in the logs of its run. */
import { countOf } from '../../../../base/text.ts';
import type { AuditFinding } from '../../../../journal/audit-schema.ts';
import { incidentInWords, showForeign } from '../../../format.ts';
import { leadPlace, leadsHeading } from '../../../leads/words.ts';
import { type Child, element } from '../../parts/dom.ts';
import { logView } from '../../parts/log-view.ts';
import { hashOf } from '../../parts/state.ts';

const mostAtOnce = 5;

/** `page` is the address of the run's report, if it has one. */
export function leadsPart({ incident, leads }: AuditFinding, page: string | null): HTMLElement | null {
  if (!incident || !leads) return null;
  const link = (words: string, moment?: number): Child =>
    page === null
      ? words
      : element('a', { href: page + hashOf({ ...logView(incident, moment), case: incident.case }) }, words);
  const items = leads.lines.map(lead =>
    element(
      'li',
      {},
      link(showForeign(leadPlace(lead, incident)), lead.time),
      ' ',
      element('code', {}, showForeign(lead.text, 400)),
    ),
  );
  const rest = items.splice(mostAtOnce);
  const summary =
    countOf(rest.length, 'more lead') + (leads.more > 0 ? `; at least ${leads.more} others are not listed` : '');
  return element(
    'div',
    { class: 'leads' },
    element(
      'p',
      {},
      `It first went wrong ${incidentInWords(incident)}. `,
      page !== null && link('Logs at the incident'),
    ),
    element('p', {}, showForeign(leadsHeading(leads), 400)),
    items.length > 0 && element('ul', {}, ...items),
    rest.length > 0 && element('details', {}, element('summary', {}, summary), element('ul', {}, ...rest)),
  );
}
