/** Groups the violations of any job as an audit does, so that the symptoms of one bug get one row. */
import { crashKey } from '../../base/fingerprint.ts';
import { groupBy } from '../../base/group-by.ts';
import type { AuditFinding } from '../../journal/audit-schema.ts';
import type { JobDecision } from '../../journal/decision.ts';
import type { Sighting } from '../../journal/execution.ts';
import type { EntryOf } from '../../journal/schema.ts';
import { appearancesOf } from '../audit/appearances.ts';
import { findingsIn } from '../audit/findings.ts';
import { foldFindings } from '../audit/fold.ts';

export function bugOf({ bug, bugState }: Sighting): string | undefined {
  return bugState === 'different' ? undefined : bug;
}

export function findingsOfSightings(
  standings: JobDecision['standings'],
  shrunk: readonly EntryOf<'shrunk'>[],
): ReadonlyMap<Sighting, AuditFinding | undefined> {
  const found = new Map<Sighting, AuditFinding | undefined>();
  const counted = standings.filter(({ excuse }) => excuse === null);
  for (const own of groupBy(counted, ({ execution }) => execution.result.system).values()) {
    for (const [bug, sightings] of groupBy(
      own.flatMap(({ execution }) => execution.violations),
      bugOf,
    )) {
      const findings = foldFindings(findingsIn(own, shrunk, seen => bugOf(seen) === bug).findings);
      for (const seen of sightings)
        found.set(
          seen,
          findings.find(finding => isPartOf(seen, finding)),
        );
    }
  }
  return found;
}

function isPartOf({ status, signature, fingerprint }: Sighting, finding: AuditFinding): boolean {
  if (status !== finding.status || !['', crashKey(finding.fingerprint)].includes(crashKey(fingerprint))) return false;
  return appearancesOf(finding).some(each => each.signature === signature);
}
