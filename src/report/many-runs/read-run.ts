/**
 * Reads what the index needs of one run, and forgets everything else. A damaged run does not throw: its problem becomes
 * the reason for its missing verdict.
 */
import { existsSync } from 'node:fs';
import { formatDurationMs } from '../../base/duration.ts';
import { exitCode } from '../../base/errors.ts';
import { countOf, cut, shellWord } from '../../base/text.ts';
import { nodeDied } from '../../checker/violations.ts';
import type { Reach } from '../../run/run.ts';
import type { RunDirectory } from '../../run/run-directory.ts';
import { caseResults, damageOfCases, surprisesIn } from '../run-exit.ts';
import { runAgain } from '../run-report/run-report.ts';
import { environmentSchema, planSchema, type ReadPlan, type ReadVerdict, verdictSchema } from '../run-report/stored.ts';
import { isJudged } from './cells.ts';
import type { Combination, IndexRun, SmallPlan, Version } from './data.ts';
import { readJsonFile, startInHistory, startInName } from './read-files.ts';

/** A run before it is compared with others. */
export interface ReadRun extends Omit<IndexRun, 'night' | 'combination' | 'findings' | 'report'> {
  readonly about: Combination;
  readonly hasReport: boolean;
  readonly findings: readonly ReadFinding[];
  /** Names of the checkers that came to a result. None if the run tested nothing, or came to no result itself. */
  readonly decidedCheckers: readonly string[];
  /** Missing if the run came to no result. */
  readonly timeLimitMs?: number;
  /** Missing if the run did not get to its end. */
  readonly reach?: ReadReach;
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

const wasInterrupted = 'the run was interrupted';

const mostReasons = 3;
const longestReason = 300;

export function readRunForIndex(directory: RunDirectory): ReadRun {
  const plan = readJsonFile(directory.plan, planSchema);
  const verdict = readJsonFile(directory.verdict, verdictSchema);
  const cases = caseResults(directory);
  const last = cases.at(-1);
  const common = {
    path: directory.path,
    hasReport: existsSync(directory.report),
    about: aboutOf(plan.value),
    ...(last?.kind === 'short' && { shortRunOf: last.name }),
    ...(last?.kind === 'retried' && { wasRetried: true as const }),
    seed: plan.value?.seed ?? '',
    setup: plan.value === null ? '' : setupOf(plan.value),
    reproduce: plan.value === null ? null : runAgain(directory.plan),
    startedAt: verdict.value?.history.startedAt ?? startInHistory(directory.history) ?? startInName(directory.path),
  };
  const problem = plan.problem ?? verdict.problem ?? damageOfCases(directory);
  if (plan.value === null || verdict.value === null || problem !== null) {
    return { ...common, ...noResult, reasons: [cut(problem ?? '', longestReason)] };
  }
  const [own, result] = [plan.value, resultOf(verdict.value, plan.value)];
  if (verdict.value.exit === exitCode.interrupted && result.verdict !== 'fail') {
    const { reasons, reasonsLeftOut } = result;
    const why = result.verdict === 'error' ? { reasons, reasonsLeftOut } : { reasons: [wasInterrupted] };
    return { ...common, ...noResult, ...why };
  }
  const findings = result.findings.map(found => {
    const minimal = readJsonFile(directory.minimalPlan, planSchema).value;
    const isMinimal = minimal?.failure?.signature === found.signature;
    const small = isMinimal ? smallPlan(minimal, directory.minimalPlan, found) : smallPlan(own, directory.plan, found);
    return { ...found, plan: small };
  });
  const { reach } = verdict.value.facts;
  const version = versionOf(own, directory);
  // Another case may have judged the same history more strictly.
  const stricter = result.verdict === 'pass' ? surprisesIn(cases).find(each => each.verdict !== 'pass') : undefined;
  return {
    ...common,
    ...result,
    ...(stricter?.verdict && { verdict: stricter.verdict, reasons: [stricter.sentence], reasonsLeftOut: 0 }),
    findings,
    timeLimitMs: own.timeLimitMs,
    ...(version && { version }),
    ...(reach && { reach: reachOf(own, reach) }),
  };
}

function reachOf(plan: ReadPlan, recorded: Reach): ReadReach {
  const { system, workload, nodes, consistency } = plan;
  // Nobody knows which other workloads a program of the user understands.
  const workloads = system.command ? [workload] : recorded.workloads;
  return { ...recorded, workloads, workload, nodes, consistency, command: commandFor(plan) };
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

/** A system that the user has described is found in the configuration of the current folder. */
function commandFor({ system, nodes, network, imports = [], slower, operationTimeoutMs }: ReadPlan): string {
  const { name, command, described, chosen = [], settings = {} } = system;
  const module = imports.find(({ type }) => type === 'system')?.module;
  const target = command ? ['--bin', command.map(shellWord).join(' ')] : [module ?? name];
  const words = [
    ...(described === undefined ? [...target, '--nodes', String(nodes.length)] : []),
    ...chosen.flatMap(key => ['--set', `${key}=${settings[key]}`]),
    ...(network === 'overlay' ? ['--network', network] : []),
    ...(slower === undefined ? [] : ['--slower', String(slower)]),
    ...(operationTimeoutMs === undefined ? [] : ['--timeout', formatDurationMs(operationTimeoutMs)]),
  ];
  return ['npx ordeal run', ...words.map(shellWord)].join(' ');
}

function smallPlan(plan: ReadPlan, path: string, { signature }: ReadFinding): SmallPlan {
  const { schedule, timeLimitMs, failure } = plan;
  return {
    size: `${countOf(schedule.length, 'fault')}, ${setupOf(plan)}`,
    timeLimitMs,
    rate: failure?.signature === signature ? { failed: failure.failed, runs: failure.runs } : null,
    command: runAgain(path),
  };
}

const noResult = {
  verdict: 'unfinished',
  reasonsLeftOut: 0,
  durationMs: null,
  measures: { operations: null, okPerSecond: null, p99Ms: null, recoveryMs: null, convergedMs: null },
  faults: null,
  findings: [],
  decidedCheckers: [],
} as const;

function resultOf(
  { verdict, exit, reasons: given, facts, results, diagnosis, history }: ReadVerdict,
  plan: ReadPlan,
): Omit<ReadRun, 'path' | 'hasReport' | 'about' | 'seed' | 'setup' | 'reproduce' | 'startedAt'> {
  const reasons = [...given, ...(exit === exitCode.interrupted ? [wasInterrupted] : [])];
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
    verdict,
    reasons: reasons.slice(0, mostReasons).map(reason => cut(reason, longestReason)),
    reasonsLeftOut: Math.max(0, reasons.length - mostReasons),
    durationMs: history.durationMs,
    measures: measuresOf(results, history.operations),
    faults: faultsOf(results),
    findings: [...new Map(found.map(finding => [finding.signature, finding])).values()],
    decidedCheckers: isJudged({ verdict }) && !isVacuous ? [...decided, theRun] : [],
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
