/** What a new configuration tests besides its workload, and one run without faults that tries each part of that separately. */
import type { DataKind } from '../../base/data-kinds.ts';
import { withPlan } from '../../config/plan/plan-run.ts';
import { mixOf } from '../../run/mix/mix-plan.ts';
import type { PlannedRun } from '../../run/plan.ts';
import { attemptMix } from '../../orchestrator/mix/mix.ts';
import { alongsideOf } from './alongside.ts';
import { guessedKinds } from './data-kinds.ts';
import type { FoundSystem } from './found-system.ts';
import type { ObserveOptions } from './observe.ts';
import { failureOf, plannedFrom, reasonFor, shortRun } from './self-test.ts';

export interface Gate {
  readonly alongside: readonly string[];
  /** The data kinds that did not come back as they were written. */
  readonly mangled?: readonly DataKind[];
  readonly todo?: readonly string[];
  readonly failure?: Error | undefined;
}

/** @param workload Default: the usual one of the system. */
export async function guessGate(found: FoundSystem, workload = found.workloads?.[0]): Promise<Gate> {
  return { alongside: alongsideOf(await plannedFrom(found.system + (workload ? `workload: ${workload}\n` : ''))) };
}

/** A workload that the store cannot run is left out. One that shows a violation stays. */
export async function proveGate(found: FoundSystem, workload: string, options: ObserveOptions): Promise<Gate> {
  const { directory: out, signal, onProgress } = options;
  const planFor = (name: string, more = ''): Promise<PlannedRun> =>
    plannedFrom(`${shortRun(found, name)}rate: 30\n${more}`);
  const own = await planFor(workload);
  const [names, kinds] = [alongsideOf(own), guessedKinds(own.plan)];
  const parts = await Promise.all([
    ...names.map(name => planFor(name)),
    ...kinds.map(kind => planFor('write-once', `data-kinds: ${kind}\n`)),
  ]);
  if (parts.length === 0) return { alongside: [] };
  onProgress(`running the self-test with ${[...names, ...(kinds.length > 0 ? ['each kind of data'] : [])].join(', ')}`);
  const mix = withPlan(own, mixOf(parts.map(({ plan }) => plan)));
  const first = await attemptMix(mix, { out, keep: 'failures', signal });
  signal.throwIfAborted();
  const unclean = [{ ...first, plan: mix.plan }, ...(first.others ?? [])].filter(
    ({ isClean, retry }) => !isClean && retry !== 'disturbed',
  );
  const violated = unclean.find(({ plan, blocking }) => !plan.dataKinds && blocking.length > 0);
  const unable = unclean.filter(({ plan, blocking }) => !plan.dataKinds && blocking.length === 0);
  // A store that loses plain data says nothing about the other kinds.
  const mangled = violated ? [] : unclean.filter(({ plan }) => plan.dataKinds);
  return {
    alongside: names.filter(name => !unable.some(({ plan }) => plan.workload === name)),
    mangled: mangled.flatMap(({ plan }) => plan.dataKinds ?? []),
    todo: [
      ...unable.map(each => `the gate omits ${each.plan.workload}: ${reasonFor(each)}`),
      ...mangled.map(each => {
        const kind = each.plan.dataKinds?.join() ?? '';
        const command = `npx ordeal run --workload write-once --fault none --data-kinds ${kind}`;
        return `data-kinds omits ${kind} (${reasonFor(each)}); to see whether that is a bug of the store: ${command}`;
      }),
    ],
    failure: violated && failureOf(violated),
  };
}
