/**
 * Which quarantine entries are known bugs of a run, and the fields that results have for them.
 *
 * An entry is for one system with its settings and one set of nemeses: the same finding elsewhere is new. A plan that was
 * shrunk to no faults has lost the names of its nemeses, so every entry for its system applies to it.
 */
import { auditNemesis } from '../base/names.ts';
import type { Diagnosis } from '../diagnosis/diagnosis.ts';
import type { Finding, KnownFinding } from '../diagnosis/finding.ts';
import { bugInWords } from '../diagnosis/known-bug.ts';
import { bugOfEntry } from './bugs/older.ts';
import type { Policy } from './policy.ts';

type Mark = Pick<Finding, 'quarantine' | 'knownElsewhere' | 'bug'>;

export function resolveQuarantine(
  known: readonly KnownFinding[],
  { system, nemesis }: Pick<KnownFinding, 'system' | 'nemesis'>,
  coversEpisode: (entry: KnownFinding) => boolean = () => false,
): Pick<Policy, 'quarantine' | 'quarantineElsewhere'> {
  const sorted = (names: readonly string[]): string => JSON.stringify(names.toSorted());
  const applies = (entry: KnownFinding): boolean =>
    entry.system === system &&
    (nemesis.length === 0 ||
      sorted(entry.nemesis) === sorted(nemesis) ||
      (nemesis.includes(auditNemesis) && coversEpisode(entry)));
  const lastingFirst = known.filter(applies).toSorted((one, other) => other.expires.localeCompare(one.expires));
  return { quarantine: lastingFirst, quarantineElsewhere: known.filter(entry => !applies(entry)) };
}

/** What reports show about the quarantine of a finding. Of two entries, the one that lasts longer counts. */
export function quarantineMark(signature: string, policy: Policy): Mark {
  const isSame = (entry: KnownFinding): boolean => entry.signature === signature;
  const [entry] = policy.quarantine.filter(isSame).toSorted((one, other) => other.expires.localeCompare(one.expires));
  if (entry) {
    const { reason, issue, owner, expires } = entry;
    return { quarantine: { reason, issue, owner, expires, isOver: expires < policy.date } };
  }
  const knownElsewhere = policy.quarantineElsewhere.filter(isSame).map(({ system, nemesis }) => ({ system, nemesis }));
  return knownElsewhere.length === 0 ? {} : { knownElsewhere };
}

/** Marks the findings for reports, with the cause of the verdict first and quarantined findings last. */
export function withQuarantine(
  diagnosis: Diagnosis,
  policy: Policy,
  cause?: string,
  decided: readonly Pick<Finding, 'signature' | 'bug'>[] = [],
): Diagnosis {
  const findings = diagnosis.findings.map(finding => {
    const bug = decided.find(({ signature }) => signature === finding.signature)?.bug;
    return { ...finding, ...quarantineMark(finding.signature, policy), ...(bug && { bug }) };
  });
  const rank = (finding: Finding): number => (finding.signature === cause ? 0 : isNew(finding) ? 1 : 2);
  return { ...diagnosis, findings: findings.toSorted((one, other) => rank(one) - rank(other)) };
}

export function isNew({
  quarantine,
  bug,
}: Pick<Finding, 'bug'> & { readonly quarantine?: { readonly isOver: boolean } | undefined }): boolean {
  return bug?.state !== 'known' && (quarantine === undefined || quarantine.isOver);
}

/**
 * A sentence for each finding that resembles a known bug. Those of earlier releases have only their entry. Unless all findings are
 * known, each sentence begins with the title of its own finding, so that it cannot be read as being about another.
 */
export function knownInWords(
  findings: readonly (Mark & Pick<Finding, 'signature' | 'title'>)[],
  verdict?: string,
): readonly string[] {
  // A run also fails for a crash, or for what its control found.
  const hasNew = verdict === 'fail' || findings.some(isNew);
  const sentences = findings.flatMap(finding => {
    const { quarantine, knownElsewhere, signature, title, bug } = finding;
    const subject = isNew(finding) ? `${title}: ` : hasNew ? `Also found, and excused: "${title}" is the ` : '';
    if (bug) return subject + bug.sentence;
    if (quarantine) return subject + bugInWords(bugOfEntry({ ...quarantine, signature }), quarantine.isOver);
    const places = knownElsewhere?.map(({ system, nemesis }) => `${system} under the nemesis ${nemesis.join(', ')}`);
    return places ? `not quarantined here: ${signature}, only for ${places.join('; ')}` : [];
  });
  return [...new Set(sentences)];
}
