/**
 * Merges the records of shards into reports, and compares each audit with the one before it.
 */
import { join } from 'node:path';
import { present } from '../../base/assert.ts';
import { groupBy } from '../../base/group-by.ts';
import { shownPath } from '../../base/shown-path.ts';
import { sum } from '../../base/sum.ts';
import { ordealCommand, runAgain } from '../commands.ts';
import { matrixOf } from './matrix.ts';
import type { AuditFinding, AuditRecord, AuditReport, StoredAudit } from './schema.ts';

/** The latest audit of each system. */
export function latestAudits(records: readonly StoredAudit[]): AuditReport[] {
  const distinct = new Map(records.map(each => [JSON.stringify([each.name, each.startedAt, each.shard]), each]));
  const newestFirst = [...distinct.values()].toSorted(
    (one, other) => Date.parse(other.startedAt) - Date.parse(one.startedAt),
  );
  return Array.from(groupBy(newestFirst, ({ name }) => name).values(), own => {
    const latest = shardsOfFirst(own);
    const earlier = shardsOfFirst(own.filter(record => !latest.includes(record)));
    return reportOf(latest, earlier.length > 0 ? baselineOf(reportOf(earlier, null)) : null);
  });
}

export function baselineOf({ name, startedAt, cells }: AuditReport): AuditRecord['baseline'] {
  return { name, startedAt, cells: cells.map(({ guarantee, family, state }) => ({ guarantee, family, state })) };
}

function shardsOfFirst(records: readonly StoredAudit[]): readonly StoredAudit[] {
  const same = records.filter(({ seed, shard }) => seed === records[0]?.seed && shard.count === records[0].shard.count);
  return Array.from(groupBy(same, ({ shard }) => shard.index).values(), ([newest]) => present(newest));
}

function reportOf(shards: readonly StoredAudit[], earlier: AuditRecord['baseline']): AuditReport {
  const { out: _, ...first } = present(shards.at(-1));
  const findings = shards.flatMap(({ out, findings: own }) => own.map(finding => withCommands(finding, out)));
  const merged = {
    ...first,
    seconds: Math.max(...shards.map(({ seconds }) => seconds)),
    episodes: sum(shards.map(({ episodes }) => episodes)),
    workloads: summed(
      shards.flatMap(({ workloads }) => workloads),
      ({ name }) => name,
      ['episodes'],
    ),
    faults: summed(
      shards.flatMap(({ faults }) => faults),
      ({ kind }) => kind,
      ['episodes', 'effective'],
    ),
    held: shards.flatMap(({ held }) => held),
    findings: summed(
      findings.toSorted((one, other) => Number(other.plan.isShrunk) - Number(one.plan.isShrunk)),
      ({ signature, status, kinds }) => [signature, status, ...kinds].join(),
      ['episodes'],
    ),
    inconclusive: shards.flatMap(({ inconclusive }) => inconclusive),
    notes: [...new Set(shards.flatMap(({ notes }) => notes))],
    baseline: first.baseline ?? earlier,
  };
  const { held: _held, shard: _shard, ...report } = merged;
  return { ...report, cells: matrixOf(merged) };
}

function withCommands(finding: AuditFinding, out: string): AuditReport['findings'][number] {
  const run = join(out, 'runs', finding.run);
  const { isShrunk } = finding.plan;
  const command = runAgain(shownPath(join(run, isShrunk ? 'minimal-plan.json' : 'plan.json')));
  // `ordeal minimise` takes only a run that failed.
  if (isShrunk || finding.status !== 'violated') return { ...finding, command };
  return { ...finding, command, shrinkCommand: ordealCommand('minimise', shownPath(run)) };
}

/** The first item with each key, with the counters of all. */
function summed<K extends string, T extends Record<K, number>>(
  items: readonly T[],
  keyOf: (item: T) => string,
  counters: readonly K[],
): T[] {
  return Array.from(groupBy(items, keyOf).values(), same => ({
    ...present(same[0]),
    ...Object.fromEntries(counters.map(counter => [counter, sum(same.map(item => item[counter]))])),
  }));
}
