/** Puts saved plans on the stores of today's configuration: the plans of bug files, and regression plans. */
import { OrdealError } from '../../base/errors.ts';
import { groupBy } from '../../base/group-by.ts';
import { tuningIn, varied, withoutTuningInName } from '../../audit/tuning.ts';
import { storeKey } from '../../config/bugs/known-bugs.ts';
import { acceptsLevel } from '../../config/plan/mix.ts';
import { planRun, workloadOf } from '../../config/plan/plan-run.ts';
import type { RunRequest } from '../../config/request.ts';
import { type BugPlan, describeSystem, type Plan, type PlannedRun } from '../../run/plan.ts';
import { mayCheckLess, onTodaysStore } from '../../run/replay-plan.ts';
import { requirePossible } from '../../run/run.ts';
import { workloadByName } from '../../workloads/catalogue.ts';
import { canonicalJson } from '../../base/canonical-json.ts';
import { withoutUndefined } from '../../base/json-object.ts';
import { shownPath } from '../../base/shown-path.ts';
import { subjectOf } from '../../audit/subject.ts';
import { guaranteeOf } from '../../checker/violations.ts';
import { loadPlan } from '../../config/plan/load-plan.ts';
import { bugPlanOf } from '../../orchestrator/bugs/file-bug.ts';
import { fieldsWith } from '../../run/plan-fields.ts';
import { auditNemesis } from '../../base/names.ts';
import { storeName } from '../../run/bug-place.ts';

export interface Store {
  readonly request: RunRequest;
  /** The request without faults. */
  readonly base: PlannedRun;
}

/** One for each store. A request that cannot be planned has none; the command reports that if it runs the case. */
export async function storesOf(requests: readonly RunRequest[]): Promise<readonly Store[]> {
  const stores: Store[] = [];
  for (const [request] of groupBy(requests, storeKey).values()) {
    if (!request || request.plan !== undefined) continue;
    const { consistency: _, ...plain } = request;
    const base = await orRejection(planRun({ ...plain, nemesis: [], alongside: [] }));
    if (!(base instanceof OrdealError)) stores.push({ request, base });
  }
  return stores;
}

export function orRejection<T>(planning: Promise<T>): Promise<T | OrdealError> {
  return planning.catch((error: unknown) => {
    if (error instanceof OrdealError) return error;
    throw error;
  });
}

/** Rejects with an `OrdealError` if the store no longer accepts the plan. */
export async function replayOn({ request, base }: Store, saved: BugPlan): Promise<PlannedRun> {
  const { consistency, topology: _topology, thresholds: _thresholds, ...common } = request;
  // What the user has set today wins.
  const tuning = Object.fromEntries(Object.entries(saved.tuning ?? {}).filter(([key]) => !request.settings?.[key]));
  const auditedNodes = saved.nemesis.includes(auditNemesis) ? saved.nodes : base.plan.nodes.length;
  const planned = await onTodaysStore(saved, workload => {
    const hasLevel =
      consistency !== undefined && acceptsLevel(workloadByName(workload, base.ownWorkloads), consistency);
    const isChosen = workload === base.plan.workload && request.workload !== undefined;
    return planRun({
      ...common,
      ...varied({ request, base, tuning: {} }, auditedNodes, tuning),
      ...(!isChosen && { workload }),
      ...(consistency !== undefined && (isChosen || hasLevel) && { consistency }),
      ...(saved.nodes !== base.plan.nodes.length && { nodes: saved.nodes }),
      nemesis: [],
      alongside: [],
    });
  });
  requirePossible(planned);
  return { ...planned, tuning, plan: { ...planned.plan, system: withoutTuningInName(planned.plan.system, tuning) } };
}

/** A regression plan names its store in full. It runs as saved if none of today's stores is that one, or accepts the plan. */
export async function regressionOn(stores: readonly Store[], file: string): Promise<PlannedRun> {
  const saved = loadPlan({ plan: file });
  const store = successorOf(saved, stores);
  const planned = store && (await orRejection(replayOn(store, bugPlanOf(saved, await tuningOf(saved, store)))));
  const guarantee = guaranteeOf(saved.failure?.signature.split(':')[0] ?? '');
  if (planned && !(planned instanceof OrdealError)) {
    const kept = withoutUndefined({ failure: saved.failure, claims: planned.plan.claims ?? saved.claims });
    if (!mayCheckLess({ saved, today: planned.plan }, guarantee))
      return { ...planned, plan: { ...planned.plan, ...kept } };
    // A weaker check would call the failure fixed, so the saved one applies.
    const plan = { ...fieldsWith(planned.plan, 'store', 'saved'), ...fieldsWith(saved, 'promise'), ...kept };
    const hasCheckers = (saved.checkers ?? []).every(name => planned.plan.checkers?.includes(name));
    if (hasCheckers) return { ...planned, plan, workload: workloadOf(planned, plan) };
  }
  const why =
    planned instanceof OrdealError ? planned.message : planned ? 'it has other checkers' : 'it is for another system';
  const asSaved = await planRun({ plan: file });
  const notice = `${shownPath(file)} runs as it was saved, on ${describeSystem(saved)}, because ${why}`;
  return { ...asSaved, notices: [...(asSaved.notices ?? []), notice] };
}

/** A store that is running already gets only the plans that were saved on one. */
function successorOf(saved: Plan, stores: readonly Store[]): Store | undefined {
  const fitting = stores.filter(
    ({ base }) => homeOf(base.plan) === homeOf(saved) && plantedIn(base.plan) === plantedIn(saved),
  );
  const named = fitting.filter(({ base }) => storeName(base.plan) === storeName(saved));
  // The name of a custom store may be that of the checkout's folder.
  const alike = named.length > 0 ? named : fitting.filter(({ base }) => isDescribedAlike(base.plan, saved));
  return alike.length === 1 ? alike[0] : alike.find(({ base }) => describeSystem(base.plan) === describeSystem(saved));
}

/** The toy store with other planted bugs is another system, and not a later build. */
function plantedIn({ system }: Plan): string {
  return 'bugs' in system ? system.bugs.toSorted().join() : '';
}

function homeOf({ attach, system }: Plan): 'attached' | 'shared' | 'own' {
  if (attach !== undefined) return 'attached';
  return 'described' in system && (system.described.endpoints ?? system.described.kubernetes) ? 'shared' : 'own';
}

function isDescribedAlike(one: Plan, other: Plan): boolean {
  const shapeOf = ({ system, nodes }: Plan): string | null =>
    'described' in system ? canonicalJson([nodes, system.described.client]) : null;
  return shapeOf(one) !== null && shapeOf(one) === shapeOf(other);
}

async function tuningOf(saved: Plan, { request }: Store): Promise<BugPlan['tuning']> {
  const subject = saved.nemesis.includes(auditNemesis) && (await orRejection(subjectOf('', request)));
  return subject && !(subject instanceof OrdealError) ? tuningIn(saved, subject) : {};
}
