/**
 * Groups violations into findings, for every report and for the lines that a running command prints.
 *
 * How it can mislead: two bugs with one symptom are one finding unless they are crashes, and one bug whose symptoms show apart is several.
 */
import { groupBy } from '../base/group-by.ts';
import { type Identified, identityOf, symptomOf } from '../diagnosis/signature.ts';

export interface Seen extends Identified {
  readonly system: string;
  readonly workload: string;
  /** All symptoms of a known bug are one finding. */
  readonly knownBug?: string | undefined;
  /** An audit shows one bug under many workloads. Elsewhere the user chose the workloads, and each has findings of its own. */
  readonly isAudit: boolean;
}

/** The same for the violations of one finding. */
export function findingKey(seen: Seen): string {
  if (seen.knownBug !== undefined) return `${seen.system}\nbug ${seen.knownBug}`;
  return `${seen.system}\n${seen.isAudit ? symptomOf(seen) : identityOf(seen)}`;
}

/** In the order in which they first showed. */
export function groupFindings<T>(items: readonly T[], describe: (item: T) => Seen): readonly (readonly T[])[] {
  return [...groupBy(items, item => findingKey(describe(item))).values()];
}
