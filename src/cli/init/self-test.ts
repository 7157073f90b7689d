/** Proves a configuration by short runs without faults, on fresh nodes that are started from the very text that is written. */
import { present } from '../../base/assert.ts';
import { OrdealError } from '../../base/errors.ts';
import { planRun } from '../../config/plan/plan-run.ts';
import { parseRunFile } from '../../config/run-file.ts';
import type { HistoryEvent } from '../../history/event.ts';
import type { PlannedRun } from '../../run/plan.ts';
import { type Attempt, attemptRun } from '../../orchestrator/session.ts';
import { configurationName, type FoundSystem } from './found-system.ts';
import type { ObserveOptions } from './observe.ts';

export interface Proof {
  readonly workload: string;
  /** Whether the nodes started, and the client could write and read. */
  readonly works: boolean;
  /** Whether exactly one node reported being the leader. */
  readonly hasLeader: boolean;
  /** Why the run did not pass. */
  readonly failure: Error | null;
}

/** A server that speaks only part of a protocol may still run these. */
const simpler = ['lin-kv', 'rw-kv'];

/** Tries workloads until the store understands one. A violation is reported, and never avoided by choosing another workload. */
export async function selfTest(found: FoundSystem, options: ObserveOptions): Promise<Proof> {
  const { plan } = await plannedFrom(found.system);
  const names = found.workloads ?? new Set([plan.workload, ...simpler]);
  let first: Proof | undefined;
  for (const workload of names) {
    const planning = plannedFrom(shortRun(found, workload));
    // The client may not offer the simpler ones.
    const planned = await (first ? planning.catch(() => null) : planning);
    if (!planned) continue;
    const proof = await tryWorkload(planned, options);
    if (proof.works) return proof;
    first ??= proof;
    if (neverStarted(proof)) break;
  }
  return present(first);
}

export function shortRun({ system }: FoundSystem, workload: string): string {
  return `${system}workload: ${workload}\nnemesis: none\ntime-limit: 2s\n`;
}

export function neverStarted({ failure }: Proof): boolean {
  return (
    failure instanceof OrdealError &&
    ['NODE_NOT_READY', 'NODE_NOT_STARTED', 'SUPPORT_NOT_READY', 'SETUP_JOB_FAILED'].includes(failure.code)
  );
}

export function plannedFrom(text: string): Promise<PlannedRun> {
  return planRun(parseRunFile(text, configurationName, { environment: process.env }).request);
}

async function tryWorkload(planned: PlannedRun, { directory, signal, onProgress }: ObserveOptions): Promise<Proof> {
  const { workload } = planned.plan;
  onProgress(`running the self-test with ${workload}`);
  const leaders = new Set<string>();
  const pending = new Map<number, string>();
  const succeeded = new Set<string | undefined>();
  const onEvent = (event: HistoryEvent): void => {
    if (event.type === 'role') leaders[event.leads ? 'add' : 'delete'](event.node);
    else if (event.type === 'invoke') pending.set(event.process, event.f);
    else if (event.type === 'ok') succeeded.add(pending.get(event.process));
  };
  const attempt = await attemptRun(planned, { out: directory, keep: 'failures', signal, onProgress, onEvent });
  signal.throwIfAborted();
  // Only a client for containers is self-tested. A program that is given the wrong workload may respond with anything.
  const isUnderstood =
    !planned.system.clientIsKnown && !attempt.error && succeeded.size >= Math.min(2, planned.workload.functions.length);
  const proof = { workload, works: attempt.isClean || isUnderstood, hasLeader: leaders.size === 1 };
  if (attempt.isClean || attempt.error) return { ...proof, failure: attempt.error };
  return { ...proof, failure: failureOf(attempt, isUnderstood ? staleAdvice : '') };
}

const staleAdvice =
  '; if the store allows stale reads, set workload: write-once, and for audits claims: {except: [{guarantees: consistency, reason: stale reads}]}';

export function failureOf(attempt: Attempt, advice = ''): OrdealError {
  return new OrdealError(`a run without faults did not pass: ${reasonFor(attempt)}`, {
    code: 'SELF_TEST_FAILED',
    exit: attempt.exit,
    hint: `npx ordeal report ${attempt.directory}${advice}`,
  });
}

export function reasonFor({ error, verdict, got }: Attempt): string {
  return error?.message.split('\n')[0] ?? verdict.reasons[0] ?? got;
}
