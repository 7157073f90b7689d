/**
 * Reads what the index needs of one run, and forgets everything else. A damaged run does not throw: its problem becomes
 * the reason for its missing verdict.
 */
import { existsSync } from 'node:fs';
import { formatDurationMs } from '../../base/duration.ts';
import { countOf, cut } from '../../base/text.ts';
import { nodeDied } from '../../checker/violations.ts';
import { signaturesOf } from '../../diagnosis/signature.ts';
import type { Scoped } from '../../outcome/scope.ts';
import type { Reach } from '../../run/facts.ts';
import type { RunDirectory } from '../../run/run-directory.ts';
import { runAgain, runSystem } from '../commands.ts';
import { environmentSchema, planSchema, type ReadPlan, type ReadVerdict } from '../run-report/stored.ts';
import { readOutcome } from '../stored-outcome.ts';
import { isJudged } from './cells.ts';
import type { Combination, IndexRun, SmallPlan, Version } from './data.ts';
import { readJsonFile, startInHistory, startInName } from './read-files.ts';

/** A run before it is compared with others. */
export interface ReadRun extends Omit<IndexRun, 'night' | 'combination' | 'findings' | 'report'> {
  readonly about: Combination;
  /** When the last run of its invocation began, which decides the night of all. @default its own start */
  readonly nightAt?: string;
  readonly hasReport: boolean;
  readonly findings: readonly ReadFinding[];
  /** Names of the checkers that came to a result. None if the run tested nothing, or came to no result itself. */
  readonly decidedCheckers: readonly string[];
  /** Missing if the run came to no result. */
  readonly timeLimitMs?: number;
  /** Missing if the run did not get to its end. */
  readonly reach?: ReadReach;
  /** Missing if the run came to no result. */
  readonly tested?: Scoped | undefined;
  /** What the workloads tested that passed under the same faults, and have no directory. */
  readonly alongside?: readonly Scoped[];
}

export interface ReadReach extends Reach {
  readonly workload: string;
  readonly nodes: readonly string[];
  readonly consistency?: string | undefined;
  /** Runs the same system. */
  readonly command: string;
}

export interface ReadFinding {
  readonly checker: string;
  readonly title: string;
  readonly signature: string;
  readonly quarantine?: { readonly expires: string; readonly isOver: boolean } | undefined;
  /** The sentences of its clearest case. */
  readonly example?: string;
  /** The plan that `ordeal minimise` has made for it, or else that of the run. */
  readonly plan?: SmallPlan;
}

/** Stands for a checker when the run itself noticed the problem. */
const theRun = 'run';

const mostReasons = 3;
const longestReason = 300;

export function readRunForIndex(directory: RunDirectory): ReadRun {
  const { plan, stored, run, decision } = readOutcome(directory);
  const common = {
    ...run,
    reasons: run.reasons.slice(0, mostReasons).map(reason => cut(reason, longestReason)),
    reasonsLeftOut: Math.max(0, run.reasons.length - mostReasons),
    path: directory.path,
    hasReport: existsSync(directory.report),
    about: aboutOf(plan),
    seed: plan?.seed ?? '',
    setup: plan === null ? '' : setupOf(plan),
    reproduce: plan && runAgain(directory.plan),
    startedAt: stored?.history.startedAt ?? startInHistory(directory.history) ?? startInName(directory.path),
  };
  if (!plan || !stored || ['unfinished', 'interrupted'].includes(run.verdict)) return { ...common, ...noResult };
  const result = resultOf(stored, plan);
  const claimed = result.findings.filter(
    found => !decision?.observed.some(({ signature }) => signature === found.signature),
  );
  const findings = claimed.map(found => {
    const minimal = readJsonFile(directory.minimalPlan, planSchema).value;
    const isMinimal = minimal?.failure !== undefined && signaturesOf(found).includes(minimal.failure.signature);
    const small = isMinimal ? smallPlan(minimal, directory.minimalPlan, found) : smallPlan(plan, directory.plan, found);
    return { ...found, plan: small };
  });
  const { reach } = stored.facts;
  const version = versionOf(plan, directory);
  return {
    ...common,
    ...result,
    findings,
    timeLimitMs: plan.timeLimitMs,
    ...(isJudged(run) && { tested: stored.record }),
    ...(version && { version }),
    ...(reach && { reach: reachOf(plan, reach) }),
  };
}

function reachOf(plan: ReadPlan, recorded: Reach): ReadReach {
  const { system, workload, nodes, consistency } = plan;
  // Nobody knows which other workloads a program of the user understands.
  const workloads = system.command ? [workload] : recorded.workloads;
  return { ...recorded, workloads, workload, nodes, consistency, command: runSystem(plan) };
}

function versionOf(plan: ReadPlan, { environment }: RunDirectory): Version | null {
  const [image] = readJsonFile(environment, environmentSchema).value?.images ?? [];
  if (!image) return null;
  const { chosen = [], settings = {} } = plan.system;
  const others = chosen.filter(name => name !== 'version' && name !== 'image');
  return {
    store: aboutOf({ ...plan, system: { ...plan.system, chosen: others } }).system,
    name: (chosen.includes('version') ? settings['version'] : undefined) ?? image.name,
    digest: (image.digest ?? '').replace(/^.*sha256:/, '').slice(0, 12),
  };
}

function smallPlan(plan: ReadPlan, path: string, { signature }: ReadFinding): SmallPlan {
  const { schedule, timeLimitMs, failure } = plan;
  return {
    size: `${countOf(schedule.length, 'fault')}, ${setupOf(plan)}`,
    timeLimitMs,
    rate: failure && signaturesOf(failure).includes(signature) ? { failed: failure.failed, runs: failure.runs } : null,
    command: runAgain(path),
  };
}

const noResult = {
  durationMs: null,
  measures: { operations: null, okPerSecond: null, p99Ms: null, recoveryMs: null, convergedMs: null },
  faults: null,
  findings: [],
  decidedCheckers: [],
} as const;

function resultOf(
  { verdict, facts, results, diagnosis, history }: ReadVerdict,
  plan: ReadPlan,
): Pick<ReadRun, keyof typeof noResult> {
  const found: readonly ReadFinding[] = [
    ...diagnosis.findings.map(withExample),
    ...(facts.crashed
      ? [{ checker: theRun, title: nodeDied.title, signature: `${nodeDied.name}:${plan.workload}` }]
      : []),
  ];
  const decided = results.filter(({ validity }) => validity !== 'unknown').map(({ checker }) => checker);
  // A failure hides that the run was vacuous as well, as when a node dies before any operation has succeeded.
  const isVacuous = results.some(({ checker, validity }) => checker === 'coverage' && validity === 'unknown');
  return {
    durationMs: history.durationMs,
    measures: measuresOf(results, history.operations),
    faults: faultsOf(results),
    findings: [...new Map(found.map(finding => [finding.signature, finding])).values()],
    decidedCheckers: isJudged({ verdict }) && !isVacuous && !facts.interrupted ? [...decided, theRun] : [],
  };
}

type Results = ReadVerdict['results'];

function withExample({ cases, ...finding }: ReadVerdict['diagnosis']['findings'][number]): ReadFinding {
  const sentences = cases[0]?.sentences;
  return sentences ? { ...finding, example: cut(sentences.join(' '), longestReason) } : finding;
}

function measuresOf(results: Results, operations: number): ReadRun['measures'] {
  const hasConverged = results.some(({ checker, validity }) => checker === 'convergence' && validity === 'valid');
  return {
    operations: stat(results, 'availability', 'operations') ?? operations,
    okPerSecond: stat(results, 'availability', 'ok/s'),
    p99Ms: stat(results, 'availability', 'p99Ms'),
    recoveryMs: stat(results, 'availability', 'recoveryMs'),
    // Without convergence, the statistic is the time of the last question.
    convergedMs: hasConverged ? stat(results, 'convergence', 'convergedMs') : null,
  };
}

function faultsOf(results: Results): ReadRun['faults'] {
  const begun = stat(results, 'coverage', 'faults');
  const effective = stat(results, 'coverage', 'faults that took effect');
  return begun === null || effective === null ? null : { begun, effective };
}

function stat(results: Results, checker: string, name: string): number | null {
  const value = results.find(result => result.checker === checker)?.stats[name];
  return typeof value === 'number' ? value : null;
}

function aboutOf(plan: ReadPlan | null): Combination {
  if (plan === null) return { system: 'unreadable plan', workload: '-', nemesis: '-', planted: false };
  const { system, workload, consistency, network, nemesis } = plan;
  // Default settings would bury the others.
  const settings = Object.entries(system.settings ?? {}).filter(([name]) => system.chosen?.includes(name));
  const words = [
    system.name,
    ...system.bugs.map(bug => `with ${bug}`),
    ...settings.map(([name, value]) => `${name}=${value}`),
    ...(network === 'overlay' ? ['in an overlay'] : []),
  ];
  return {
    system: (system.command ?? words).join(' '),
    workload: consistency === undefined || consistency === 'linearizable' ? workload : `${workload}, ${consistency}`,
    nemesis: nemesis.join(' + ') || 'no faults',
    planted: system.bugs.length > 0,
  };
}

function setupOf({ nodes, concurrency, rate, timeLimitMs }: ReadPlan): string {
  return [
    countOf(nodes.length, 'node'),
    countOf(concurrency, 'client'),
    rate === 0 ? 'unlimited rate' : `${rate}/s`,
    formatDurationMs(timeLimitMs),
  ].join(', ');
}
