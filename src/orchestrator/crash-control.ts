/**
 * A fault that instruments a node, as a hold does, could crash it by that alone. So a crash counts only after a control: the same plan
 * with the same instruments and without the effect (see `FaultKind.control`).
 *
 * If the control crashes too, the plan runs once more without those faults. Only a crash there shows that the instruments are innocent.
 */
import { join } from 'node:path';
import { orElse } from '../base/or-else.ts';
import { loadPlan } from '../config/plan/load-plan.ts';
import type { ScheduledFault } from '../fault/fault.ts';
import { faultKind } from '../fault/kinds/catalogue.ts';
import type { RunFacts } from '../run/facts.ts';
import type { PlannedRun } from '../run/plan.ts';
import type { RunDirectory } from '../run/run-directory.ts';

/** Returns the facts of a run with a note on its crash, or with a doubt in its place. */
export type CrashControl = (facts: RunFacts, directory: RunDirectory) => Promise<RunFacts>;

/** Runs the plan with this schedule on a new cluster. Null if it came to no result. */
export type Crashes = (schedule: readonly ScheduledFault[], out: string) => Promise<boolean | null>;

interface Conclusion {
  readonly isConfirmed: boolean;
  readonly sentence: string;
}

/** The runs of a mix share one control. */
export function crashControl({ plan, faults }: PlannedRun, crashes: Crashes): CrashControl {
  const controlOf = ({ kind }: ScheduledFault) => faultKind(kind, faults).control;
  let concluding: Promise<Conclusion> | undefined;

  async function conclude(directory: RunDirectory): Promise<Conclusion> {
    // The saved plan has what the faults chose while they ran.
    const { schedule } = orElse(() => loadPlan({ plan: directory.plan }), plan);
    const kinds = [...new Set(schedule.filter(controlOf).map(({ kind }) => kind))].join(', ');
    const control = `a control with the instruments of ${kinds} and without its effect`;
    const out = join(directory.path, 'control');
    const idle = schedule.map(each => ({ ...each, parameters: controlOf(each)?.(each.parameters) ?? each.parameters }));
    const hasCrashed = await crashes(idle, out);
    if (hasCrashed === null) return { isConfirmed: false, sentence: `${control} came to no result` };
    if (!hasCrashed) return { isConfirmed: true, sentence: `no node crashed in ${control}` };
    const others = schedule.filter(each => !controlOf(each));
    if (await crashes(others, out)) return { isConfirmed: true, sentence: `a node also crashed without ${kinds}` };
    return { isConfirmed: false, sentence: `${control} crashed too, so they may be the cause` };
  }

  return async (facts, directory) => {
    if (facts.crashed === null || !plan.schedule.some(controlOf)) return facts;
    const { isConfirmed, sentence } = await (concluding ??= conclude(directory));
    if (isConfirmed) return { ...facts, notes: [...(facts.notes ?? []), sentence] };
    return { ...facts, crashed: null, doubts: [...(facts.doubts ?? []), `${facts.crashed}; ${sentence}`] };
  };
}
