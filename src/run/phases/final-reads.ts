/** Final reads: every node is read until the replicas agree. A test template runs its last command. */
import { enumerate } from '../../base/text.ts';
import { crashAimOf } from '../../fault/kinds/crash-state.ts';
import type { FinalReadsEnd } from '../convergence-deadline.ts';
import { damagedIn, stoppedByDamage } from '../damaged.ts';
import { endingOf } from '../endings.ts';
import type { RunFacts } from '../facts.ts';
import { deadlines } from '../nemesis/heal.ts';
import { OwnCopies, type UnreadCopy } from '../own-copies.ts';
import { Promptness } from '../promptness.ts';
import { readBack } from '../read-back.ts';
import { readUntilAgreed } from '../read-until-agreed.ts';
import { threadsPerNode } from '../send-all.ts';
import type { WaitBudget } from '../wait-budget.ts';
import type { Healed } from './heal.ts';
import type { LoadedData } from './load-data.ts';
import type { PhaseResult, StartedRun } from './phase.ts';
import { neverSettled, type Settled } from './settle.ts';
import type { WorkloadResult } from './workload.ts';

export interface FinalReads extends PhaseResult {
  /** Whether the replicas agreed before the deadline. */
  readonly agreed: boolean;
}

interface Inputs {
  readonly data: LoadedData;
  readonly workload: WorkloadResult | null;
  readonly healed: Healed;
  readonly settled: Settled;
  readonly budget: WaitBudget;
}

export async function finalReads(started: StartedRun, inputs: Inputs): Promise<FinalReads> {
  const { healed, settled, budget } = inputs;
  const run = { ...started, signal: budget.signal };
  if (settled.isSkipped) return { agreed: false, facts: trafficOf(run) };

  const ownCopies = new OwnCopies({
    open: run.open,
    clock: run.clock,
    signal: run.signal,
    deadlineMs: deadlines.askMs,
  });
  const { end, ...evidence } = await readEveryNode(run, inputs, ownCopies);
  const agreed = end === 'agreed';
  if (!agreed && !run.signal.aborted) run.misconfiguration.requireLogins(damagedIn(run));
  // A drain precedes the liveness probe, and its checkers need all of it too.
  if (!run.workload.drain && !run.activity.backlog) budget.noteFinalReads();
  const isUnsettled = agreed && settled.missing !== null;
  const notReady = isUnsettled ? await budget.forRecovery(() => neverSettled(run, healed.graceMs)) : [];
  await run.tests?.last();
  const unread = run.signal.aborted ? {} : factsOfUnread(ownCopies.unread);
  return { agreed, facts: { notReady, ...unread, ...evidence, ...trafficOf(run) } };
}

async function readEveryNode(
  run: StartedRun,
  { data, workload, healed, budget }: Inputs,
  ownCopies: OwnCopies,
): Promise<{ readonly end: FinalReadsEnd } & Pick<RunFacts, 'stalled' | 'stuck'>> {
  const { keys, nextProcess } = await readBack(run, {
    keys: workload?.keys ?? [],
    inventory: workload?.inventory,
    cold: data.cold,
    nextProcess: workload?.nextProcess ?? data.nextProcess,
  });
  const damaged = damagedIn(run);
  const { nodes, convergenceDeadlineMs } = run.plan;
  const promptness = new Promptness(run.clock, convergenceDeadlineMs);
  const end = await readUntilAgreed({
    ...run,
    // A search tries hundreds of crash states.
    plan: crashAimOf(run) ? { stableForMs: 0, ...run.plan } : run.plan,
    ending: endingOf(run),
    // The trigger of the known bug may be among the skipped faults.
    ...(healed.facts.skipped?.length && { excusedSplits: 0 }),
    keys,
    accounts: workload?.accounts ?? null,
    firstProcess: nextProcess,
    threadsPerNode: reads => threadsPerNode(run, nodes, reads * nodes.length),
    promptness,
    onOverdue: guarantee => budget.noteOverdue(guarantee),
    graceMs: healed.graceMs,
    async recordCopies() {
      const round = await ownCopies.read(nodes, damaged);
      for (const [node, state] of round.copies) run.recorder.replica(node, state);
      return round;
    },
    // A damaged node that still runs is waited for until the deadline, because it may yet return wrong data.
    excusedNodes: async isOverdue => (isOverdue ? damaged : await stoppedByDamage(run)),
  });
  if (end === 'agreed' || run.signal.aborted) return { end };
  // The last response of a stuck node may be the one that differs.
  const isStalled = end === 'stalled' || promptness.hasStuckNode;
  return { end, ...(isStalled && { stalled: true }), ...(promptness.isStuck && { stuck: true }) };
}

/** An audit lists each different caveat, so the errors, which vary, are only in the notes of the run. */
function factsOfUnread(unread: readonly UnreadCopy[]): PhaseResult['facts'] {
  const describe = ({ node, reason }: UnreadCopy): string =>
    `${node}'s own copy of the data could not be read: ${reason}`;
  const others = unread.filter(({ isOwed }) => !isOwed);
  const names = others.map(({ node }) => node);
  return {
    doubts: unread.filter(({ isOwed }) => isOwed).map(describe),
    notes: others.map(describe),
    caveats: names.length > 0 ? [`only final reads checked the data of ${enumerate(names)}`] : [],
  };
}

/** Messages are reported per operation, so they are counted before the liveness probe adds its own. */
function trafficOf({ open }: StartedRun): PhaseResult['facts'] {
  const traffic = open.traffic?.();
  return traffic ? { traffic } : {};
}
