/**
 * Replaces members as an operator does who changes machines: a node leaves the store's cluster, its process is killed and its data
 * deleted, and at the end it joins as a new member that knows nothing. The fault lasts until that one holds its replicas.
 *
 * In the meantime, the cluster is smaller, and so is its majority: of three members, both that are left are needed. Only one node at
 * a time may leave, or else a majority would lose its data.
 */
import { present } from '../../base/assert.ts';
import type { NodeName } from '../../base/names.ts';
import type { Fault, FaultContext, FaultKind } from '../fault.ts';
import { nodeFault } from '../node-fault.ts';
import { deathOf, killNode, revive } from '../node-state.ts';
import { targetSize } from '../target.ts';

export const replaceMember: FaultKind = {
  name: 'replace-member',
  summary: 'removes a member from the cluster, deletes its data, and adds it as a new member at the end',
  audit: { family: 'maintenance', variants: [{ target: 'primaries' }, { target: 'followers' }] },
  holds: 'disk',
  forgets: 'disk',
  needsFreshCluster: true,
  needs: () => ['kill', 'members'],
  impossible: ({ target }, nodeCount) => {
    if (nodeCount < 3) return 'replacing a member needs 3 nodes';
    return targetSize(target, nodeCount) > 1 ? 'only one member can be replaced at a time' : null;
  },
  whyNothing: 'more than one node is targeted, but only one member can be replaced at a time',
  prepare: context => (context.targets.length > 1 ? null : replacement(context)),
};

/** Stores refuse a change of members for some seconds after the last one. Moving replicas may take as long as a start. */
const patienceMs = 20_000;

function replacement(context: FaultContext): Fault {
  const { processes, readyDeadlineMs = 0 } = context.cluster;
  const disks = present(context.cluster.disks, 'a cluster with the capability members has disks');
  const membership = present(context.cluster.membership, 'the cluster has the capability members');
  const removals = new Map<NodeName, Promise<boolean>>();
  /** The end is tried again when a node did not get ready. By then, the others may rely on its data. */
  const joined = new Set<NodeName>();
  return nodeFault({
    context,
    patienceMs: patienceMs + readyDeadlineMs,
    // The new member gets the time of one start to get ready, and that of another for its replicas.
    restartsAtEnd: 2,
    async strike(node, isOver) {
      const removal = membership.remove(node).then(() => true);
      removals.set(node, removal);
      await removal;
      // The node may be joining again already.
      if (!isOver()) await killNode(processes, node);
    },
    async measure(node, process) {
      const isMember = await membership.has(node);
      const member = isMember ? 'still a member' : 'no longer a member';
      return { tookEffect: !isMember, evidence: `${member}, ${deathOf(process).evidence}` };
    },
    async undo(node) {
      const isRemoved = await removals.get(node)?.catch(() => false);
      // A node that was cut off may still count it as a member.
      if (!joined.has(node) && (isRemoved || !(await membership.has(node)))) {
        await killNode(processes, node);
        await disks.wipe(node);
        await membership.add(node);
      }
      joined.add(node);
      await revive(processes, node);
      // A removal that failed may have taken its replicas, too.
      await membership.replicate(node);
    },
  });
}
