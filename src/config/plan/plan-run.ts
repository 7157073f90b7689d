/**
 * From what a user asks for to a plan and the objects that it names. What comes with ordeal is found by its name; an object
 * of the user's own is taken as it was given, or imported from its module.
 */
import { OrdealError } from '../../base/errors.ts';
import { type Import, type Importable, importObject, importOnly } from '../../base/imports.ts';
import type { Checker } from '../../checker/checker.ts';
import type { FaultKind } from '../../fault/fault.ts';
import type { Workload } from '../../generator/workload.ts';
import { type CompatibleRequest, upgradeObject } from '../upgrade-objects.ts';
import { earlierPlans, plansOfMix } from '../../run/mix/mix-plan.ts';
import { withoutPassword } from '../../run/password.ts';
import { offerPassword } from '../../run/saved-password.ts';
import { commandKind, declaredFaults } from '../../system/endpoints/command-fault.ts';
import { workloadByName } from '../../workloads/catalogue.ts';
import { checkersAmong } from '../../check-runner/own.ts';
import type { Plan, PlannedRun } from '../../run/plan.ts';
import { descriptionOf, systemFor } from '../../system/catalogue.ts';
import { oldReleaseNotices } from '../../system/docker/old-release.ts';
import type { System } from '../../system/system.ts';
import { savedPolicy } from '../policy.ts';
import { atPlace, type RunRequest } from '../request.ts';
import { loadQuarantine } from '../quarantine.ts';
import { withValues } from '../environment/user-environment.ts';
import { attachedRequest } from './attach.ts';
import { makeMixPlan } from './mix.ts';
import { withCredentials } from './replay-credentials.ts';

/**
 * Plans a run, or rejects with an `OrdealError` for an invalid option. With `toRun` false, the plan is only used to check
 * a recorded run, and its secrets need not be set.
 */
export async function planRun(choices: CompatibleRequest, { toRun = true } = {}): Promise<PlannedRun> {
  // `imported` upgrades the objects of older releases.
  const { quarantine, leaveRunning, ...request } = choices as RunRequest;
  const { system, workload, checkers = [], faults = [] } = request;
  const asked = await attachedRequest({
    ...request,
    ...(system === undefined ? {} : { system: await imported<System>('system', system) }),
    ...(workload === undefined ? {} : { workload: await imported<Workload>('workload', workload) }),
    checkers: await Promise.all(checkers.map(choice => imported<Checker>('checker', choice))),
    faults: await Promise.all(faults.map(choice => imported<FaultKind>('fault', choice))),
  });
  const plan = toRun ? await withCredentials(makeMixPlan(asked)) : makeMixPlan(asked);
  const place = request.places?.['described'] ?? request.places?.['system'] ?? request.places?.['bin'];
  if (request.plan === undefined) offerPassword(plan, place?.file);
  // A mistake in it must show before the run, not after.
  if (quarantine !== undefined)
    atPlace(request, 'quarantine', () => loadQuarantine(quarantine, declaredFaults(plan.system)));
  const saved = quarantine === undefined && request.plan !== undefined ? savedPolicy(request.plan) : null;
  const given = [asked.system, asked.workload, ...(asked.checkers ?? []), ...(asked.faults ?? [])];
  const own: readonly Importable[] =
    request.plan === undefined
      ? given.filter(object => typeof object === 'object')
      : await Promise.all((plan.imports ?? []).map(async each => upgradeObject(each.type, await importObject(each))));
  const find = <T extends Importable>(method: keyof T, name: string): T | undefined =>
    own.find((object): object is T => method in object && object.name === name);
  const ownCheckers = checkersAmong(own, { mayReplace: false });
  const choice = toRun && 'secrets' in plan.system ? withValues(plan.system, process.env) : plan.system;
  const judged = judgedAs(plan, find<Workload>('main', plan.workload) ?? workloadByName(plan.workload));
  if (judged.checkers.length === 0 && !plan.checkers?.length) {
    throw new OrdealError(`no checker applies to the workload ${plan.workload}`, {
      code: 'NOTHING_TO_JUDGE',
      hint: 'add one to its checkers (linearizable uses its model), or pass --checker',
    });
  }
  const ownWorkloads = own.filter((object): object is Workload => 'main' in object);
  for (const { workload: name } of [...earlierPlans(plan), plan].flatMap(plansOfMix)) workloadNamed(name, ownWorkloads);
  return {
    plan,
    workload: judged,
    ...(ownWorkloads.length > 0 && { ownWorkloads }),
    system:
      find<System>('open', plan.system.name) ??
      atPlace(request, 'system', () => systemFor(choice, withoutPassword(plan).system)),
    faults: [
      ...declaredFaults(plan.system).map(commandKind),
      ...own.filter((object): object is FaultKind => 'prepare' in object),
    ],
    checkers: (plan.checkers ?? []).map(name => ownCheckers.find(checker => checker.name === name) ?? name),
    ...(place && { configuration: place.file }),
    ...(leaveRunning && { leaveRunning }),
    quarantines: quarantine === undefined ? [] : [quarantine],
    ...(saved && { savedQuarantine: saved.quarantine }),
    notices: [...(asked.described?.notices ?? []), ...secretsNotice(plan), ...releaseNotices(plan, own)],
  };
}

/** Another run that the plan lists, or a variant of the plan. */
export function withPlan(planned: PlannedRun, plan: Plan): PlannedRun {
  if (plan.workload === planned.plan.workload) return { ...planned, plan };
  return { ...planned, plan, workload: judgedAs(plan, workloadNamed(plan.workload, planned.ownWorkloads)) };
}

function workloadNamed(name: string, own: readonly Workload[] = []): Workload {
  return own.find(each => each.name === name) ?? workloadByName(name);
}

function releaseNotices({ system, attach }: Plan, own: readonly Importable[]): readonly string[] {
  if (attach || 'described' in system || 'command' in system || own.some(object => 'open' in object)) return [];
  const store = descriptionOf(system);
  return oldReleaseNotices(store?.oldRelease?.(store.settings.parse(system.settings ?? {})));
}

/** With a checker for the consistency that the user has asked for, if the workload has none; without one for what is not promised. */
function judgedAs({ consistency, mayDiverge }: Plan, workload: Workload): Workload {
  const { modelOnRequest: model } = workload;
  const checkers = workload.checkers.filter(name => !(mayDiverge && name === 'convergence'));
  if (consistency !== undefined && model) return { ...workload, model, checkers: ['linearizable', ...checkers] };
  return mayDiverge ? { ...workload, checkers } : workload;
}

function secretsNotice({ system }: Plan): readonly string[] {
  if (!('secrets' in system) || !system.secrets) return [];
  const names = system.secrets.map(({ name }) => name).join(', ');
  return [
    `redacted because they come from the environment: ${names} (public: [NAME] in the configuration shows a value)`,
  ];
}

/** The object that a module exports, when the choice is the path of a module. */
export async function imported<T extends Importable>(type: Import['type'], choice: string | T): Promise<string | T> {
  if (typeof choice === 'string' && !/\.[cm]?[jt]s$/i.test(choice)) return choice;
  return upgradeObject(type, typeof choice === 'string' ? await importOnly(type, choice) : choice) as T;
}
