/** What the matchers must know about a simulated history, which was recorded before the test named its checkers. */
import { groupBy } from '../base/group-by.ts';
import { isForeign } from '../history/event.ts';
import { type History, phaseStart } from '../history/history.ts';
import { workloadWith } from '../workloads/catalogue.ts';

/** What a test asserts of a history. */
export interface Expected {
  /** Whether the nodes share their data. */
  readonly isReplicated: boolean;
  /** Under a custom model, a write need not change what reads return. */
  readonly hasCustomModel: boolean;
}

/** An episode is probed before its checkers are named, so demands that they do not make are dropped afterwards. */
export function withExpectedVisibility(history: History, { isReplicated, hasCustomModel }: Expected): History {
  const { liveness } = history;
  // The history of a real run names its workload, which has decided already.
  if (!liveness || !isForeign(history.header) || liveness.probe.visibility === 'none') return history;
  const isShown = liveness.probe.checks.some(({ result }) => result === 'ok');
  if (isReplicated && (isShown || !hasCustomModel)) return history;
  const visibility = hasCustomModel ? 'none' : 'some-node';
  return { ...history, liveness: { ...liveness, probe: { ...liveness.probe, visibility } } };
}

/** Whether other operations have succeeded, but a node has never answered one of its final reads, or still had more to give. */
export function isStuckInFinalReads(history: History): boolean {
  const begin = phaseStart(history, 'final-reads')?.index ?? Infinity;
  const workload = workloadWith(history.operations.functions);
  const all = [...history.operations];
  const finals = all.filter(({ call }) => call > begin);
  const reading = new Set(finals.map(({ f, input }) => JSON.stringify([f, input])));
  if (all.every(({ f, input, outcome }) => outcome !== 'ok' || reading.has(JSON.stringify([f, input])))) return false;
  return [...groupBy(finals, ({ node, f, key }) => JSON.stringify([node, f, key])).values()].some(reads => {
    const last = reads.findLast(({ outcome }) => outcome === 'ok');
    return !last || Boolean(workload?.readOn?.({ f: last.f, key: last.key, value: last.input }, last.output));
  });
}
