/** A program for what 1.5.0 added to the API. It compiles and passes with that release, so it must never be adapted. */
import assert from 'node:assert/strict';
import * as ordeal from 'ordeal';

export const configuration = ordeal.defineConfig({
  system: {
    image: 'sharded:1',
    tolerates: 1,
    sysctls: { 'net.ipv4.tcp_retries2': 5 },
    client: { command: ['python3', 'client.py'] },
  },
  nodes: 5,
  claims: { except: [], exits: [{ codes: 0, under: ['partition', 'pause'] }] },
});

export const fault: Pick<ordeal.FaultKind, 'procedure'> = {
  procedure: { changes: 'shards', works: 'at-both-ends', isOnce: false },
};

export const store: Pick<ordeal.Store, 'tolerates' | 'crashesOnRoleWhenRemoved'> = {
  tolerates: nodeCount => Math.min(1, nodeCount - 1),
  crashesOnRoleWhenRemoved: true,
};

export const probe: Pick<ordeal.Probe, 'writeKey' | 'isLasting'> = {
  writeKey: async (_client, fresh, key) => fresh > 0 && key !== 'dead',
  isLasting: true,
};

export function withNext(value: number, next: ordeal.Generator<number>): ordeal.Step<number> {
  return { kind: 'invoke', value, next, withNext: true };
}

export async function isAbsent({ cluster }: ordeal.FaultContext): Promise<boolean | undefined> {
  return (await cluster.processes.inspect('n1')).isAbsent;
}

export function overlaps({ audits = [] }: ordeal.InvocationResult): readonly number[] {
  return audits.flatMap(({ stakes }) => stakes?.procedures ?? []).map(({ overlapped }) => overlapped);
}

const { plan } = await ordeal.planRun({ system: 'etcd', nemesis: ['procedures'], timeLimit: '60s', seed: '1' });
const kinds = plan.schedule.map(({ kind }) => kind);
assert.ok(kinds.includes('transfer-leadership'));
assert.ok(kinds.includes('partition'));
