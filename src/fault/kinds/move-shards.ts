/**
 * Moves shards of the targets to other nodes, one after the other for as long as the fault lasts, as when a cluster is rebalanced.
 * They are not moved back.
 *
 * It took effect when the nodes name another owner than before. How it can mislead: shards are chosen among all that hold data, so some
 * of them may hold only what no client uses any more.
 */
import { present } from '../../base/assert.ts';
import { countOf } from '../../base/text.ts';
import { repeatUntil, sleep } from '../../base/time.ts';
import type { ShardMove } from '../../runtime/cluster.ts';
import type { Fault, FaultContext, FaultKind } from '../fault.ts';
import { scopeOf } from '../scope.ts';

export const moveShards: FaultKind = {
  name: 'move-shards',
  summary: 'moves shards of the targets to other nodes while clients use them',
  holds: 'shards',
  forgets: 'nothing',
  needsFreshCluster: true,
  defaultTarget: () => 'all',
  needs: () => ['move-shards'],
  impossible: (_, nodeCount) => (nodeCount < 2 ? 'there is no other node for a shard' : null),
  prepare: moveShardsFault,
};

const betweenMovesMs = 50;
/** A move that was interrupted by another fault is finished when that is over. */
const finishWithinMs = 30_000;

function moveShardsFault(context: FaultContext): Fault {
  const { cluster, targets, random, clock } = context;
  const shards = present(cluster.shards, 'the cluster has the capability move-shards');
  const nodes = scopeOf(context).flat();
  const done = new Map<string, ShardMove>();
  const stop = new AbortController();
  /** A move that has begun, and is perhaps halfway. */
  let open: ShardMove | null = null;
  let trouble: Error | null = null;
  let moving: Promise<void> = Promise.resolve();

  async function choose(): Promise<ShardMove | null> {
    const left = (await shards.inUse()).filter(shard => !done.has(shard));
    for (const shard of random.shuffle(left)) {
      const from = await shards.ownerOf(shard);
      if (from !== null && targets.includes(from))
        return { shard, from, to: random.pick(nodes.filter(node => node !== from)) };
    }
    return null;
  }
  /** Finishes the open move first. Never rejects. */
  async function moveOne(): Promise<void> {
    try {
      open ??= stop.signal.aborted ? null : await choose();
      if (open === null) return;
      await shards.move(open);
      done.set(open.shard, open);
      open = null;
      trouble = null;
    } catch (error) {
      trouble = error as Error;
    }
  }
  async function moveUntilStopped(): Promise<void> {
    while (!stop.signal.aborted) {
      await moveOne();
      await sleep(clock, betweenMovesMs, stop.signal).catch(() => undefined);
    }
  }
  return {
    description: `shards of ${targets.join(' ')}`,
    targets: [],
    async begin() {
      moving = moveUntilStopped();
    },
    async effect() {
      const moves = [...done.values()];
      const owners = await Promise.all(moves.map(({ shard }) => shards.ownerOf(shard)));
      const moved = moves.filter(({ from }, index) => ![null, from].includes(owners[index] ?? null));
      const [first] = moved;
      if (first) {
        const { shard, from, to } = first;
        const evidence = `${countOf(moved.length, 'shard')} changed owner, the first (${shard}) from ${from} to ${to}`;
        return { tookEffect: true, evidence };
      }
      return { tookEffect: false, evidence: `no shard changed its owner${trouble ? `: ${trouble.message}` : ''}` };
    },
    async end() {
      stop.abort();
      await moving;
      await repeatUntil({ clock, withinMs: finishWithinMs, everyMs: betweenMovesMs }, moveOne, () => open === null);
      if (open !== null) throw new Error(`shard ${open.shard} is halfway to ${open.to}: ${trouble?.message}`);
    },
  };
}
