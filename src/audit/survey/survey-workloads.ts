/**
 * Plans each workload of an audit, and drops those that a correct store would fail or that its client does not understand.
 */
import { present } from '../../base/assert.ts';
import { OrdealError } from '../../base/errors.ts';
import { includes, isLevel } from '../../checker/transactions/levels.ts';
import type { AuditRecord } from '../../journal/audit-schema.ts';
import type { PlannedRun } from '../../run/plan.ts';
import { requirePossible } from '../../run/run.ts';
import { separationOf } from '../../orchestrator/pool/cluster-kind.ts';
import { isShared } from '../../system/shared/access.ts';
import { workloadByName } from '../../workloads/catalogue.ts';
import { carriesAnyValue } from '../data-and-load.ts';
import { recipeFaults } from '../planner/recipes.ts';
import type { WorkloadChoice } from '../planner/space.ts';
import { planFor, type Subject } from '../subject.ts';
import {
  areWorkloadsGuessed,
  candidateWorkloads,
  faultCheckedBy,
  rankOf,
} from '../../orchestrator/applicable/workloads.ts';

export interface WorkloadSurveyOptions {
  /** The workloads to which the audit is restricted. They are not probed. */
  readonly workloads?: readonly string[] | undefined;
  readonly excluded?: readonly string[] | undefined;
  /** Runs a plan, and returns why its workload cannot run, or null. @default every guess is accepted */
  readonly probe?: (planned: PlannedRun) => Promise<string | null>;
}

interface WorkloadSurvey extends Pick<AuditRecord, 'workloads'> {
  /** The configured workload comes first. */
  readonly usable: readonly [PlannedRun, ...PlannedRun[]];
  /** The probes that are still due for those. Only one workload must be certain before the search begins. */
  readonly probes: readonly PlannedRun[];
}

export async function surveyWorkloads(
  subject: Subject,
  { workloads: only, excluded = [], probe }: WorkloadSurveyOptions,
): Promise<WorkloadSurvey> {
  const { base, request } = subject;
  const names = only ?? candidateWorkloads(base, request.workload !== undefined).map(({ name }) => name);
  for (const name of excluded) if (!names.includes(name)) workloadByName(name);
  const plans = await Promise.all([...new Set(names)].map(name => planFor(subject, name)));
  plans.forEach(requirePossible);
  const isChosen = ({ plan }: PlannedRun): boolean =>
    request.workload !== undefined && plan.workload === base.plan.workload;
  const reasons = plans.map(planned => {
    if (excluded.includes(planned.plan.workload)) return 'left out by --exclude-workload';
    return only || isChosen(planned) ? null : whyTooWeak(planned, plans);
  });
  const left = (): readonly PlannedRun[] => plans.filter((_, at) => reasons[at] === null);
  const borrows = ({ workload }: PlannedRun): boolean =>
    faultCheckedBy(workload) !== undefined && workload.operationsOf === base.plan.workload;
  const isGuess = (each: PlannedRun): boolean =>
    !isChosen(each) && !borrows(each) && needsProbe(each.plan.workload, base);
  const guesses = probe && !only ? left().filter(isGuess) : [];
  while (probe && guesses.length > 0 && left().every(each => guesses.includes(each) || borrows(each))) {
    const guess = present(guesses.shift());
    reasons[plans.indexOf(guess)] = await probe(await probePlan(subject, guess));
  }
  const workloads = plans.map(({ plan, workload }, at) => ({
    name: plan.workload,
    consistency: plan.consistency ?? (workload.checkers.includes('linearizable') ? 'linearizable' : null),
    episodes: 0,
    unavailable: reasons[at] ?? null,
  }));
  const [first, ...others] = left().toSorted((one, other) => Number(isChosen(other)) - Number(isChosen(one)));
  const probes = await Promise.all(guesses.map(guess => probePlan(subject, guess)));
  if (first) return { usable: [first, ...others], workloads, probes };
  const tried = workloads.map(({ name, unavailable }) => `\n  ${name}: ${unavailable}`).join('');
  throw new OrdealError(`${subject.name} can run none of the workloads${tried}`, {
    code: 'WORKLOAD_NOT_SUPPORTED',
    hint: 'name the one that it implements with --workload, to see how it fails',
  });
}

/** A list in the configuration vouches for its own workloads, but not for others that could be built from their operations. */
function needsProbe(workload: string, base: PlannedRun): boolean {
  const listed = listedWorkloads(base);
  return listed.length > 0 ? !listed.includes(workload) : areWorkloadsGuessed(base) || mayLackCommands(base);
}

/** Those that the user wrote in `system.workloads`. */
export function listedWorkloads(base: PlannedRun): readonly string[] {
  const { system } = base.plan;
  return 'described' in system && !areWorkloadsGuessed(base) ? system.described.workloads : [];
}

/** A store that speaks a known protocol, and is configured for get and put, may implement nothing else of it. */
function mayLackCommands({ plan: { system }, workload }: PlannedRun): boolean {
  const isUnlisted = 'described' in system && system.described.workloads.length === 0;
  return isUnlisted && workload.functions.every(f => f === 'read' || f === 'write');
}

/** One client and no faults: a failure then shows a misunderstanding rather than a bug in replication. */
function probePlan(subject: Subject, { plan }: PlannedRun): Promise<PlannedRun> {
  return planFor(subject, plan.workload, {
    ...{ concurrency: '1', thresholds: [], timeLimit: '1s', convergeWithin: '2s' },
    ...(subject.request.bin !== undefined && { nodes: 1, timeout: '1s' }),
  });
}

function whyTooWeak({ workload }: PlannedRun, all: readonly PlannedRun[]): string | null {
  const needed = workload.audit?.needsIsolation?.filter(isLevel);
  const promised = all.flatMap(({ plan }) => plan.consistency?.split(',') ?? []).filter(isLevel);
  const weak = needed && promised.find(level => !needed.some(other => includes(level, other)));
  return weak ? `it needs ${needed.join(' or ')}, and only ${weak} is claimed` : null;
}

export function choiceOf(planned: PlannedRun, { base, request }: Subject): WorkloadChoice {
  const { workload } = planned;
  // Without its module, the plans of other workloads cannot import a custom one.
  const isImportable = !planned.ownWorkloads?.some(
    ({ name, module }) => name === workload.name && module === undefined,
  );
  const separation = isImportable ? separationOf(planned) : null;
  return {
    name: workload.name,
    rank: request.workload !== undefined && workload.name === base.plan.workload ? 1 : rankOf(workload),
    faults: [...(workload.audit?.faults ?? []), ...recipeFaults(workload.name)],
    ...(separation && { group: JSON.stringify(separation) }),
    needsFault: faultCheckedBy(workload) !== undefined,
    keepsEveryWrite: workload.accounts !== undefined,
    keyCounts: workload.isKeyed ? [null, 2, 30] : [null],
    valueSizes:
      workload.audit?.canPadValues && carriesAnyValue(base) && !isShared(base.system) ? [null, 1_000, 10_000] : [null],
  };
}
