/** The properties that tests assert, one for each id over all containers and processes. */
import { addTo } from '../../base/group-by.ts';
import { times } from '../../base/text.ts';
import type { History } from '../../history/history.ts';
import { assertionsFunction, type ReportedAssertion, together } from '../../history/own-tests/assertions.ts';
import type { FoundProperty } from './found-property.ts';

export function assertionProperties(history: History): readonly FoundProperty[] {
  const reports = new Map<string, ReportedAssertion>();
  const failedIn = new Map<string, number[]>();
  for (const { id: operation, f, outcome, output } of history.operations) {
    if (f !== assertionsFunction || outcome !== 'ok' || !Array.isArray(output)) continue;
    for (const report of output as readonly ReportedAssertion[]) {
      reports.set(report.id, together(reports.get(report.id), report));
      if (fails(report)) addTo(failedIn, report.id, operation);
    }
  }
  return Array.from(reports.values(), report => {
    const { id, message } = report;
    const operations = failedIn.get(id);
    const property = { id: `assertion ${id}`, name: `"${message}"` };
    if (operations) {
      const flaw = { title: message, subject: message, explanation: explained(report), operations };
      return { property: { ...property, state: 'fails' }, failure: { kind: 'failed-assertion', flaw } };
    }
    const lacks = missing(report);
    return { property: { ...property, ...(lacks === null ? { state: 'holds' } : { state: 'missing', lacks }) } };
  });
}

/** Whether one report suffices to refute the assertion. */
function fails({ type, mustHit, held, failed }: ReportedAssertion): boolean {
  return type === 'always' ? failed > 0 : type === 'reachability' && !mustHit && held + failed > 0;
}

/** What has to happen in some run; null when it has happened, or need not. */
function missing({ type, mustHit, held, failed }: ReportedAssertion): string | null {
  if (type === 'malformed') return 'cannot be read: an assertion is JSON with an id and an assert_type';
  if (!mustHit) return null;
  if (type === 'sometimes') return held > 0 ? null : 'was never true';
  return held + failed > 0 ? null : 'was never reached';
}

function explained({ type, message, failed, held, place, details }: ReportedAssertion): string {
  const where = place === undefined ? '' : ` (${place})`;
  const count = type === 'always' ? failed : held + failed;
  const often = `at least ${times(count)}`;
  const what = type === 'always' ? `was false ${often}` : `must never be reached, but was reached ${often}`;
  const said = details === undefined ? [] : [`${count === 1 ? 'It' : 'The first time, it'} said: ${details}`];
  return [`The assertion "${message}"${where} ${what}.`, ...said].join('\n');
}
