/**
 * The findings of an audit, each with the workloads and faults that it appeared with.
 */
import { posix } from 'node:path';
import { present } from '../../base/assert.ts';
import type { FaultFamily, FaultNames } from '../../base/claims.ts';
import { groupBy } from '../../base/group-by.ts';
import { sum } from '../../base/sum.ts';
import { findingIds } from '../../checker/violations.ts';
import { symptomOf } from '../../diagnosis/signature.ts';
import { findingStatuses } from '../../journal/execution.ts';
import { groupFindings } from '../../journal/findings.ts';
import type { Standing } from '../../journal/standing.ts';
import type { PlacedExecution } from '../../journal/journal.ts';
import type { EntryOf } from '../../journal/schema.ts';
import { leadsOf } from '../leads/leads.ts';
import type { Appearance, AuditFinding } from '../../journal/audit-schema.ts';

export function findingsIn(
  standings: readonly Standing<PlacedExecution>[],
  shrunk: readonly EntryOf<'shrunk'>[],
): AuditFinding[] {
  const sightings = standings.flatMap(({ execution: { path, violations, result, spentMs, size, begun }, isGuess }) =>
    violations.map(({ signature, title, status, guarantee, suspects }): AuditFinding => {
      const small = shrunk.findLast(each => each.path === path && each.signature === signature);
      const worst = violations.find(each => each.status === status && each.guarantee === guarantee);
      const faults = small?.needs ?? suspects;
      const needs = [...new Set(small?.confirmed)].toSorted();
      const seenWith = kindsOf(small?.needs ?? begun).filter(kind => !needs.includes(kind));
      return {
        ...{ signature, title, status, guarantee, workload: result.workload },
        kinds: kindsOf(faults),
        seenWith,
        needs,
        families: familiesOf(faults),
        ...{ episodes: 1, afterSeconds: Math.round(spentMs / 100) / 10, run: runName(path), rate: small?.rate ?? null },
        plan: { size: small?.size ?? size, isShrunk: small !== undefined },
        ...(worst &&
          worst.signature !== signature && { accompanies: symptomOf({ ...worst, workload: result.workload }) }),
        ...(isGuess && status === 'violated' && { isGuess }),
      };
    }),
  );
  const executions = standings.map(({ execution }) => execution);
  return mergeFindings(sightings).map(finding => {
    const example = executions.find(({ path }) => runName(path) === finding.run);
    return { ...finding, ...(example && leadsOf(example, finding.signature, executions)) };
  });
}

/** Relative to `runs/`. */
export function runName(path: string | null): string {
  return path === null ? '' : posix.relative('/runs', `/${path}`);
}

function kindsOf(faults: readonly FaultNames[]): string[] {
  return [...new Set(faults.map(({ kind }) => kind))].toSorted();
}

export function familiesOf(faults: readonly FaultNames[]): FaultFamily[] {
  return faults.length === 0 ? ['none'] : [...new Set(faults.map(({ family }) => family))];
}

/** The most severe first. Each has the fields of its simplest example. */
export function mergeFindings<F extends AuditFinding>(findings: readonly F[]): F[] {
  const byStatus = [...groupBy(findings, ({ status }) => status).values()];
  const alike = byStatus.flatMap(own => groupFindings(own, each => ({ ...each, system: '', isAudit: true })));
  const merged = alike.map((same): F => {
    const appearances = mergeAppearances(same.flatMap(appearancesOf));
    const [example] = same.toSorted(
      (one, other) => Number(one.isGuess ?? 0) - Number(other.isGuess ?? 0) || bySimplicity(one, other),
    );
    const { accompanies, ...fields } = present(example);
    return {
      ...(fields as F),
      ...(accompanies && same.every(each => each.accompanies === accompanies) && { accompanies }),
      families: [...new Set(appearances.flatMap(({ families }) => families))],
      episodes: sum(same.map(({ episodes }) => episodes)),
      afterSeconds: same.reduce((first, each) => Math.min(first, each.afterSeconds), Infinity),
      appearances,
    };
  });
  const severity = ({ signature }: F): number => findingIds.indexOf(signature.split(':')[0] ?? '');
  return merged.toSorted(
    (one, other) =>
      findingStatuses.indexOf(one.status) - findingStatuses.indexOf(other.status) || severity(one) - severity(other),
  );
}

/** A symptom that never showed without a worse one of the same guarantee is listed among the appearances of that. */
export function foldFindings<F extends AuditFinding>(findings: readonly F[]): F[] {
  const ownerOf = ({ status, accompanies }: F): F | undefined =>
    findings.find(each => each.status === status && symptomOf(each) === accompanies && each.accompanies === undefined);
  return findings
    .filter(each => !ownerOf(each))
    .map(finding => {
      const appearances = [finding, ...findings.filter(each => ownerOf(each) === finding)].flatMap(appearancesOf);
      return { ...finding, appearances, families: [...new Set(appearances.flatMap(({ families }) => families))] };
    });
}

/** A finding of format 2 is its only appearance. */
export function appearancesOf(finding: AuditFinding): Appearance[] {
  const { signature, workload, kinds, families, episodes, run, rate, plan } = finding;
  return finding.appearances ?? [{ signature, workload, kinds, families, episodes, run, rate, plan }];
}

/** Whether the faults of `known` are enough to explain another appearance of the same symptom. */
export function explains(known: Pick<Appearance, 'kinds'>, other: Pick<Appearance, 'kinds'>): boolean {
  return known.kinds.every(kind => other.kinds.includes(kind));
}

function mergeAppearances(all: readonly Appearance[]): Appearance[] {
  const kept: Appearance[] = [];
  for (const each of all.toSorted((one, other) => one.kinds.length - other.kinds.length || bySimplicity(one, other))) {
    // An appearance without faults would explain all others, and hide under which faults the guarantee failed too.
    const known = kept.find(
      other =>
        other.signature === each.signature &&
        explains(other, each) &&
        (other.kinds.length > 0 || each.kinds.length === 0),
    );
    if (known) known.episodes += each.episodes;
    else kept.push({ ...each });
  }
  return kept;
}

function bySimplicity(one: Appearance, other: Appearance): number {
  return Number(other.plan.isShrunk) - Number(one.plan.isShrunk) || one.kinds.length - other.kinds.length;
}
