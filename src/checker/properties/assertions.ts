/** The properties that tests assert, one for each id and kind over all containers and processes. */
import { addTo } from '../../base/group-by.ts';
import { times } from '../../base/text.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import {
  assertionsFunction,
  identityOf,
  kindOf,
  merged,
  type ReportedAssertion,
} from '../../history/own-tests/assertions.ts';
import type { FoundProperty } from './found-property.ts';

export function assertionProperties(history: History): readonly FoundProperty[] {
  const collected = collectedIn(history);
  const failedIn = new Map<string, number[]>();
  for (const { id, reports } of collected) {
    for (const report of reports.filter(fails)) addTo(failedIn, identityOf(report), id);
  }
  return merged(collected.flatMap(({ reports }) => reports)).map(report => {
    const { id, message } = report;
    const operations = failedIn.get(identityOf(report));
    const property = { id: `assertion ${id}`, kind: kindOf(report), name: `"${message}"` };
    if (operations) {
      const anomaly = { title: message, subject: message, explanation: explained(report), operations };
      return { property: { ...property, state: 'fails' }, failure: { kind: 'failed-assertion', anomaly } };
    }
    const lacks = missing(report);
    return { property: { ...property, ...(lacks === null ? { state: 'holds' } : { state: 'missing', lacks }) } };
  });
}

/** Containers that reported an assertion which no catalog declares. They may have others that never ran. */
export function withoutCatalog(history: History): readonly string[] {
  const collected = collectedIn(history);
  const cataloged = new Set(collected.flatMap(({ reports }) => reports.filter(one => one.isCataloged).map(identityOf)));
  return collected
    .filter(({ reports }) => reports.some(one => one.type !== 'malformed' && !cataloged.has(identityOf(one))))
    .map(({ node }) => String(node));
}

/** Containers whose reports could not be fetched, and may hold a failed assertion. */
export function uncollected({ operations }: History): readonly string[] {
  return [...operations]
    .filter(({ f, outcome }) => f === assertionsFunction && outcome !== 'ok')
    .map(({ node }) => String(node));
}

interface Collected extends Pick<Operation, 'id' | 'node'> {
  readonly reports: readonly ReportedAssertion[];
}

function collectedIn({ operations }: History): readonly Collected[] {
  return [...operations].flatMap(({ id, node, f, outcome, output }) =>
    f === assertionsFunction && outcome === 'ok' && Array.isArray(output)
      ? [{ id, node, reports: output as ReportedAssertion[] }]
      : [],
  );
}

/** Whether one report suffices to refute the assertion. */
function fails({ type, mustHit, held, failed }: ReportedAssertion): boolean {
  return type === 'always' ? failed > 0 : type === 'reachability' && !mustHit && held + failed > 0;
}

/** What has to happen in some run; null when it has happened, or need not. */
function missing({ type, mustHit, held, failed }: ReportedAssertion): string | null {
  if (type === 'malformed') return 'cannot be read: an assertion is JSON with id, assert_type and hit';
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
