/**
 * Lets nodes leave the cluster of a store and join it, as its description says. The command is given to another node: to the first
 * one that carries it out.
 *
 * Stores refuse such a change while too few members are known to be well, as for some seconds after the last one. So the nodes are
 * asked again for a while.
 */
import { present } from '../../base/assert.ts';
import { OrdealError } from '../../base/errors.ts';
import type { NodeName } from '../../base/names.ts';
import { repeatUntil, withDeadline } from '../../base/time.ts';
import type { ClusterContext } from '../../client/protocol.ts';
import type { MemberControl, ProcessControl } from '../../runtime/cluster.ts';
import type { CommandControl } from '../../runtime/command-result.ts';
import type { ContainerFiles } from '../../runtime/docker/container/container-files.ts';
import type { MemberContext, Membership, PodContext } from './description.ts';

type Settings = Readonly<Record<string, unknown>>;

interface MemberOptions {
  readonly membership: Membership<Settings>;
  readonly cluster: {
    readonly processes: Pick<ProcessControl, 'terminate'>;
    readonly commands: Pick<CommandControl, 'run'>;
    readonly files: Pick<ContainerFiles, 'write'>;
    readonly readyDeadlineMs: number;
  };
  readonly context: (signal: AbortSignal) => ClusterContext<Settings>;
  /** How each node was made. */
  readonly pods: ReadonlyMap<NodeName, PodContext<Settings>>;
  /** Nodes that are no members at first. */
  readonly spares?: readonly NodeName[];
}

/** A step is tried for as long as so many answers may take, but not begun again after a minute. */
const answersPerStep = 6;
const longestStepMs = 60_000;
const everyMs = 500;
const graceMs = 10_000;

export function memberControl({ membership, cluster, context, pods, spares = [] }: MemberOptions): MemberControl {
  const { answerMs = 2_000 } = membership;
  const podOf = (node: NodeName) => present(pods.get(node), `${node} is a node`);
  const replacements = new Map<NodeName, number>();
  const left = new Set<NodeName>(spares);
  const absentBesides = (member: NodeName): readonly NodeName[] => [...left].filter(node => node !== member);

  const contextOf = (node: NodeName, signal: AbortSignal): Omit<MemberContext<Settings>, 'absent'> => ({
    ...context(signal),
    node,
    async run(command, environment = {}) {
      signal.throwIfAborted();
      const { code, output } = await cluster.commands.run(node, command, answerMs, { signal, environment });
      if (code !== 0) throw new Error(`${[command].flat().join(' ')} failed in ${node}: ${output}`);
      return output;
    },
  });

  /** What the first of the other nodes answers that does not refuse. Rejects with the last refusal. */
  async function ask<T>(
    about: NodeName,
    question: (of: MemberContext<Settings>) => Promise<T>,
    withinMs = Math.min(answersPerStep * answerMs, longestStepMs),
  ): Promise<T> {
    const { clock, nodes } = context(new AbortController().signal);
    const askOne = (node: NodeName): Promise<T> =>
      withDeadline({ clock, deadlineMs: answerMs, what: node }, signal =>
        question({ ...contextOf(node, signal), absent: absentBesides(about) }),
      );
    const askAll = async (): Promise<PromiseSettledResult<T> | undefined> => {
      let last: PromiseSettledResult<T> | undefined;
      for (const node of nodes.filter(other => other !== about && !left.has(other))) {
        [last] = await Promise.allSettled([askOne(node)]);
        if (last.status === 'fulfilled') break;
      }
      return last;
    };
    const answer = await repeatUntil({ clock, withinMs, everyMs }, askAll, last => last?.status === 'fulfilled');
    if (answer?.status === 'fulfilled') return answer.value;
    throw answer?.reason ?? new Error(`no other node can be queried about ${about}`);
  }
  return {
    has: node => ask(node, of => membership.has(of, podOf(node).node)),
    async remove(node) {
      await ask(node, async of => membership.drain?.(of, podOf(node).node));
      if (membership.stopsFirst) await cluster.processes.terminate?.(node, graceMs);
      await ask(node, of => membership.remove(of, podOf(node).node));
      left.add(node);
    },
    async add(node) {
      const count = (replacements.get(node) ?? 0) + 1;
      replacements.set(node, count);
      const files = membership.joining?.({ ...podOf(node), absent: absentBesides(node) }, count);
      if (files) await cluster.files.write(node, files);
      await ask(node, async of => membership.add?.(of, podOf(node).node));
      left.delete(node);
    },
    async replicate(node) {
      const { readyDeadlineMs } = cluster;
      await ask(node, async of => membership.replicate?.(of, podOf(node).node), readyDeadlineMs).catch(
        (cause: Error) => {
          const message = `${node} does not hold its replicas after ${readyDeadlineMs / 1000} s: ${cause.message}`;
          throw new OrdealError(message, { code: 'NODE_NOT_READY', cause });
        },
      );
    },
  };
}
