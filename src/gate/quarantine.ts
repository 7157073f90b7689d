/**
 * Quarantine: findings that are known, and do not fail a run until a certain day. They are still looked for, reported and counted,
 * and a run in which they do not show is as good.
 *
 * An entry is for one system with its settings and one set of nemeses: the same finding elsewhere is new. A plan that was
 * minimised to no faults has lost the names of its nemeses, so every entry for its system holds for it.
 */
import { countOf } from '../base/text.ts';
import type { Diagnosis } from '../diagnosis/diagnosis.ts';
import type { Finding, KnownFinding } from '../diagnosis/finding.ts';
import { inOneLine } from '../diagnosis/words.ts';

export interface Judged extends Pick<KnownFinding, 'system' | 'nemesis'> {
  /** `2026-12-24` */
  readonly today: string;
}

/** Marks the findings that are known, and puts them last. */
export function withQuarantine(
  diagnosis: Diagnosis,
  known: readonly KnownFinding[],
  { system, nemesis, today }: Judged,
): Diagnosis {
  const named = (names: readonly string[]): string => names.toSorted().join(' ');
  // Of two entries for one finding, the one that lasts longer holds.
  const here = known
    .filter(entry => entry.system === system && (nemesis.length === 0 || named(entry.nemesis) === named(nemesis)))
    .toSorted((one, other) => other.expires.localeCompare(one.expires));
  const findings = diagnosis.findings.map((finding): Finding => {
    const entry = here.find(({ signature }) => signature === finding.signature);
    if (!entry) {
      const others = known.filter(({ signature }) => signature === finding.signature);
      const knownElsewhere = others.map(other => ({ system: other.system, nemesis: other.nemesis }));
      return others.length === 0 ? finding : { ...finding, knownElsewhere };
    }
    const { reason, issue, owner, expires } = entry;
    return { ...finding, quarantine: { reason, issue, owner, expires, isOver: expires < today } };
  });
  return { ...diagnosis, findings: [...findings.filter(isNew), ...findings.filter(finding => !isNew(finding))] };
}

/** Whether a finding fails the run. */
export function isNew({ quarantine }: Finding): boolean {
  return quarantine === undefined || quarantine.isOver;
}

/** Whether something was found, and all of it is in quarantine. */
export function isAllKnown({ findings }: Diagnosis): boolean {
  return findings.length > 0 && !findings.some(isNew);
}

/** Why a run fails although all its findings are known; empty if it need not. */
export function beyondQuarantine(diagnosis: Diagnosis): readonly string[] {
  if (!isAllKnown(diagnosis) || diagnosis.unexplained === 0) return [];
  const keys = countOf(diagnosis.unexplained, 'wrong key');
  return [`${keys} could not be diagnosed, and may have something new. If they are many, use shorter runs.`];
}

/**
 * A sentence for each that has an entry: `quarantined until 2027-01-31: Stale reads (7 keys), serializable reads (@storage, https://…)`,
 * or has one for another system or nemesis.
 */
export function quarantineInWords(findings: readonly Finding[]): readonly string[] {
  return findings.flatMap(finding => {
    if (!finding.quarantine) {
      const places = finding.knownElsewhere?.map(
        ({ system, nemesis }) => `${system} under the nemesis ${nemesis.join(', ')}`,
      );
      return places ? [`not quarantined here: ${finding.signature}, only for ${places.join('; ')}`] : [];
    }
    const { reason, issue, owner, expires, isOver } = finding.quarantine;
    const state = isOver ? `the quarantine ended on ${expires}` : `quarantined until ${expires}`;
    return [`${state}: ${inOneLine(finding)}, ${reason} (${owner}, ${issue})`];
  });
}
