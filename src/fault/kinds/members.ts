/**
 * Membership changes, as an operator makes them: a node leaves the store's cluster, its process is killed and its data deleted,
 * and at the end it joins as a new member. The fault lasts until that one holds its replicas.
 *
 * Meanwhile the cluster and its majority are smaller. Members leave and join strictly one at a time, because consensus protocols
 * promise nothing for larger steps.
 */
import { present } from '../../base/assert.ts';
import type { NodeName } from '../../base/names.ts';
import type { Fault, FaultContext, FaultKind } from '../fault.ts';
import { nodeFault } from '../node-fault.ts';
import { deathOf, killNode, revive } from '../node-state.ts';
import { targetSize, whyNotExpendable } from '../target.ts';
import { toleranceOf } from '../tolerance.ts';

export const replaceMember: FaultKind = {
  name: 'replace-member',
  summary: 'removes a member from the cluster, deletes its data, and adds it as a new member at the end',
  audit: { family: 'maintenance', variants: [{ target: 'primaries' }, { target: 'followers' }] },
  holds: 'disk',
  forgets: 'disk',
  needsFreshCluster: true,
  needs: () => ['kill', 'members'],
  impossible: ({ target }, nodeCount, tolerates) => {
    if (nodeCount < 3) return 'replacing a member needs 3 nodes';
    if (targetSize(target, nodeCount) > 1) return 'only one member can be replaced at a time';
    return whyNotExpendable(target, nodeCount, tolerates);
  },
  whyNothing: 'more than one node is targeted, but only one member can be replaced at a time',
  prepare: context => (context.targets.length > 1 ? null : replacement(context)),
};

export const resize: FaultKind = {
  ...replaceMember,
  name: 'resize',
  summary: 'shrinks the cluster one member at a time, and grows it again with new, empty members',
  audit: { family: 'maintenance', rank: 3 },
  defaultTarget: () => 'minority',
  impossible: ({ target }, nodeCount, tolerates) =>
    nodeCount < 3 ? 'resizing needs 3 nodes' : whyNotExpendable(target, nodeCount, tolerates),
  whyNothing: 'the store cannot lose so many members',
  prepare: resizing,
};

function resizing(context: FaultContext): Fault | null {
  const { targets, scope, cluster } = context;
  const members = scope?.flat() ?? cluster.nodes.map(({ name }) => name);
  const size = members.length;
  if (targets.length > toleranceOf(members, context.tolerances)) return null;
  const begun: Fault[] = [];
  let isOver = false;
  return {
    description: `from ${size} to ${size - targets.length} members and back, without ${targets.join(' ')}`,
    targets,
    patienceMs: targets.length * (patienceMs + (cluster.readyDeadlineMs ?? 0)),
    restartsAtEnd: 2 * targets.length,
    async begin() {
      for (const node of targets) {
        if (isOver) return;
        const step = replacement({ ...context, targets: [node] });
        begun.push(step);
        // If a later member cannot leave, the cluster has still shrunk, and the evidence shows how far.
        const failure = await step.begin().then(
          () => null,
          (error: Error) => error,
        );
        if (failure && begun.length === 1) throw failure;
        if (failure) return;
      }
    },
    async effect() {
      const effects = await Promise.all(begun.map(step => step.effect()));
      return {
        tookEffect: effects.some(({ tookEffect }) => tookEffect),
        evidence: effects.map(({ evidence }) => evidence).join('; '),
      };
    },
    async end() {
      isOver = true;
      // In reverse, so that an unfinished removal is settled before anything else changes.
      for (const step of begun.toReversed()) await step.end();
    },
  };
}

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
