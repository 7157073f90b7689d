/**
 * Every kind of operation of every workload, broken in each way while the others work. In CI, the commit chooses one defect
 * for each kind. `ORDEAL_MATRIX_SEEDS` sets the number of seeds.
 */
import { describe, expect, test } from 'vitest';
import { decisiveIn } from '../../src/checker/anomalies.ts';
import type { BuiltInWorkload } from '../../src/workloads/built-in.ts';
import { workloads } from '../../src/workloads/catalogue.ts';
import { runsEverything } from '../requested.ts';
import { afterFault, defects, kindsOf, underLoad } from './operation-kinds.ts';
import { runStore } from './run-store.ts';

const columns = [
  ...Object.entries(defects).map(([defect, store]) => ({ defect, store, when: afterFault })),
  ...(['fails', 'is silent'] as const).map(defect => ({ defect, store: defects[defect], when: underLoad })),
];
type Cell = (typeof columns)[number] & { readonly workload: BuiltInWorkload; readonly kind: string };

const mayLag = ['read-back', 'eventual', 'set', 'restore', 'counter', 'bank', 'saga', 'at-least-once', 'kafka'];

/** Why the store is correct all the same. Such cells run too and must pass, so none goes stale. */
function exemption({ workload: { name, checkers }, kind, defect, when }: Cell): string | null {
  if (['echo', 'unique-ids'].includes(name) && ['is silent', 'is stale'].includes(defect))
    return 'no other operation looks at its data';
  if (when !== underLoad) return null;
  if (['kafka-txn', 'restored-set', 'sharded-set'].includes(name) && kind === 'read') return 'it is only a final read';
  const isLag = defect === 'is silent' && ['read', 'poll', 'dequeue'].includes(kind);
  return isLag && checkers.some(each => mayLag.includes(each)) ? 'it may lag until the final reads' : null;
}

/** Long enough for leases to expire, and for rare kinds to be drawn often. */
const seconds: Record<string, number> = {
  'renew-lease': 4,
  'revoke-lease': 3,
  'list-entries': 6,
  'watch with name': 6,
  list_committed_offsets: 3,
};
const seeds = Array.from({ length: Number(process.env['ORDEAL_MATRIX_SEEDS'] ?? 1) }, (_, at) => String(at + 1));
const rows = workloads.flatMap(workload => kindsOf(workload).map(kind => ({ workload, kind })));

describe.each(rows)('$workload.name: $kind', row => {
  const { workload, kind } = row;
  // The rows take the columns in turn. The full tier runs every cell.
  for (const column of runsEverything() ? columns : [columns[rows.indexOf(row) % columns.length]]) {
    const { defect, store, when } = column;
    const reason = exemption({ ...row, ...column });
    const title = `${defect} ${when === afterFault ? 'after a fault' : 'under load'}`;
    test.each(seeds)(`${title}: ${reason ? `not applicable, ${reason}` : 'no pass'} (seed %s)`, async seed => {
      const timeLimit = `${seconds[kind] ?? (when === underLoad ? 2 : 1)}s`;
      const { verdict, reasons, judgement } = await runStore(store(kind, when), {
        workload: workload.name,
        seed,
        rate: 200,
        timeLimit,
      });
      const caught = when === afterFault ? ['fail'] : ['fail', 'unknown', 'vacuous'];
      expect(reason ? ['pass'] : caught, reasons.join('\n')).toContain(verdict);
      if (when === underLoad) return;
      // Nothing was wrong before the fault, so an anomaly that cites nothing later omits its evidence.
      const later = judgement.operations
        .filter(each => each.return > judgement.faults.at(-1)!.begin)
        .map(({ id }) => id);
      const anomalies = judgement.results.filter(({ checker }) => checker !== 'liveness').flatMap(decisiveIn);
      expect(anomalies.filter(({ operations }) => !operations.some(id => later.includes(id)))).toEqual([]);
    });
  }
});
