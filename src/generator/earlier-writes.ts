/** One write to a new key says little about other keys, functions and nodes, so those that worked earlier are tried too. */
import { present } from '../base/assert.ts';
import type { NodeName } from '../base/names.ts';
import { Attempts, isSatisfied, type ProbeOptions, repeat, type Task } from './run-probe.ts';
import type { Invocation } from '../history/event.ts';
import type { ProbeAttempt, ProbeObservations } from '../history/liveness.ts';

export interface EarlierWrites {
  /** The nodes that accepted one. */
  readonly nodes: ReadonlySet<NodeName>;
  readonly sample: readonly Invocation[];
}

/** Does nothing if the probe has failed already. */
export async function probeEarlierWrites(
  options: ProbeOptions,
  observed: ProbeObservations,
  earlier: EarlierWrites,
): Promise<Pick<ProbeObservations, 'rejected' | 'hung'>> {
  const writer = observed.writes.find(({ result }) => result === 'ok')?.node;
  if (writer === undefined || !isSatisfied(observed)) return {};
  const others = options.nodes.filter(node => node !== writer);
  // Without reads, the checks were writes. A node that serves no reads either is subject to the rules for silent nodes.
  const covered = observed.checks.filter(({ result }) => observed.visibility === 'none' || result === 'failed');
  const formerWriters = others.filter(node => earlier.nodes.has(node) && !covered.some(each => each.node === node));
  const rejected = await findRejected({ ...options, nodes: [writer, ...others] }, earlier.sample);
  const { hung, silentKey } = await findHung(options, formerWriters, writer);
  return { rejected: rejected.length > 0 ? rejected : silentKey, hung };
}

/** Nothing is read back, because an old value with a timestamp from a fast clock may rightly win. */
async function findRejected(options: ProbeOptions, sample: readonly Invocation[]): Promise<readonly ProbeAttempt[]> {
  const rewrite = options.probe.rewrite?.bind(options.probe);
  if (!rewrite) return [];
  for (const earlier of sample) {
    const attempts = new Attempts(options);
    const task: Task = async client => ((await rewrite(client, options.fresh(), earlier)) ? 'ok' : 'failed');
    await repeat(
      { ...options, unmet: 'no node accepted a write to an existing key' },
      options.writeDeadlineMs,
      async () => {
        for (const node of options.nodes) if (await attempts.make(node, task)) return true;
        return false;
      },
    );
    if (attempts.latest().every(({ result }) => result !== 'ok')) return attempts.latest();
  }
  return [];
}

interface Timeouts {
  readonly hung: readonly ProbeAttempt[];
  /** The attempts at keys on which `writer` times out too. Their shard is silent, and not the node. */
  readonly silentKey: readonly ProbeAttempt[];
}

/** Only a timeout is a hang: a client may report the rejection by a demoted primary as an unknown outcome. */
async function findHung(options: ProbeOptions, nodes: readonly NodeName[], writer: NodeName): Promise<Timeouts> {
  const { probe, fresh } = options;
  const timedOut = new Set<NodeName>();
  const lastNumbers = new Map<NodeName, number>();
  const attempts = new Attempts({
    ...options,
    async send(node, invocation) {
      const completion = await options.send(node, invocation);
      if (completion.errorCode === 'timeout') timedOut.add(node);
      return completion;
    },
  });
  const timesOut = async (node: NodeName, number: number): Promise<boolean> => {
    timedOut.delete(node);
    lastNumbers.set(node, number);
    const isAccepted = await attempts.make(node, async client => {
      const accepted = await probe.write(client, number);
      // Leaves a queue empty.
      if (probe.isConsumed && typeof accepted === 'function') await accepted(client);
      return accepted ? 'ok' : 'failed';
    });
    return !isAccepted && timedOut.has(node);
  };
  let pending = nodes;
  await repeat({ ...options, unmet: 'a node responded to no write' }, options.writeDeadlineMs, async () => {
    const left: NodeName[] = [];
    // One at a time, so that the writes cannot block each other.
    for (const node of pending) if (await timesOut(node, fresh())) left.push(node);
    pending = left;
    return pending.length === 0;
  });
  const hung: ProbeAttempt[] = [];
  const silentKey: ProbeAttempt[] = [];
  for (const attempt of attempts.latest().filter(({ node }) => pending.includes(node))) {
    const isOfKey = probe.writeKey && (await timesOut(writer, present(lastNumbers.get(attempt.node))));
    (isOfKey ? silentKey : hung).push(attempt);
  }
  return { hung, silentKey };
}
