/**
 * Decides an invocation from its journal, or a sharded job from the journals of its shards. The command and every later report call
 * this one function, so they agree.
 */
import { exitCode } from '../../base/errors.ts';
import { groupBy } from '../../base/group-by.ts';
import { countOf } from '../../base/text.ts';
import { decideSuite, type SuiteDecision, type SuiteEnding, type SuiteProblem } from '../suite.ts';
import { isConclusive } from '../verdict.ts';
import { type Execution, onePerEpisode } from './execution.ts';
import { type Standing, standingsOf } from './standing.ts';

/** What the audit of one system has to test. */
export interface Duties {
  readonly name: string;
  readonly needsFaults: boolean;
  /** The fault kinds and families, and the workloads, that the user named. */
  readonly namedFaults: readonly string[];
  readonly namedWorkloads: readonly string[];
}

export interface JournalFacts<E extends Execution> {
  readonly shard: { readonly index: number; readonly count: number };
  readonly executions: readonly E[];
  readonly audits: readonly Duties[];
  /** `open`: it is running, or was killed. */
  readonly state: 'open' | 'interrupted' | 'ended';
}

export interface JobDecision<E extends Execution> extends SuiteDecision<Standing<E>> {
  readonly standings: readonly Standing<E>[];
  readonly ending: Required<SuiteEnding>;
}

/** `journals` are in order of time. Of several attempts at a shard all runs count, and the last one says whether it is finished. */
export function decideJob<E extends Execution>(journals: readonly JournalFacts<E>[]): JobDecision<E> {
  const standings = journals.flatMap(({ executions }) => standingsOf(executions));
  const states = [...new Map(journals.map(({ shard, state }) => [shard.index, state])).values()];
  const [interrupted, isIncomplete] = [states.includes('interrupted'), states.includes('open')];
  const isWhole = states.length === journals[0]?.shard.count;
  const episodes = standings
    .filter(({ excuse, execution: { role } }) => excuse === null && (role === 'episode' || role === 'replay'))
    .map(({ execution }) => execution);
  const audits = groupBy(
    journals.flatMap(each => each.audits),
    ({ name }) => name,
  );
  const problems = [...groupBy(episodes, ({ result }) => result.name)].flatMap(([name, own]) => {
    if (interrupted || isIncomplete) return [];
    const duties = audits.get(name) ?? [];
    const broken = brokenFaults(own, duties[0]);
    const faults = broken.length === 0 && duties.some(each => each.needsFaults) ? withoutEffect(own, isWhole) : broken;
    return [...faults, ...idleWorkloads(own, duties[0])].map(gap => ({ name, exit: exitCode.vacuous, ...gap }));
  });
  const ending = { interrupted, isIncomplete, problems };
  return { ...decideSuite(standings, ending), standings, ending };
}

type Gap = Pick<SuiteProblem, 'title' | 'reason'>;

/** The episodes in which a fault had its chance. */
function triesOf(episodes: readonly Execution[]): Execution['planned'] {
  return onePerEpisode(episodes).flatMap(({ planned }) => planned.filter(({ error }) => error !== undefined));
}

function brokenFaults(episodes: readonly Execution[], duties: Duties | undefined): readonly Gap[] {
  const worked = new Set(
    episodes.flatMap(({ begun }) => begun.flatMap(each => (each.effective > 0 ? (each.plannedAs ?? each.kind) : []))),
  );
  const failed = triesOf(episodes).filter(
    ({ kind, isDeclared }) => !worked.has(kind) && (isDeclared || duties?.namedFaults.includes(kind)),
  );
  return Array.from(
    groupBy(failed, ({ kind }) => kind),
    ([kind, tries]) => ({
      title: `The fault ${kind} never took effect`,
      reason: `tried in ${countOf(tries.length, 'episode')}: ${tries[0]?.error}`,
    }),
  );
}

/** A shard that was dealt no fault leaves this to the merged report. */
function withoutEffect(episodes: readonly Execution[], isWhole: boolean): readonly Gap[] {
  const hit = episodes.filter(({ begun }) => begun.some(({ effective }) => effective > 0));
  if (hit.some(({ result }) => isConclusive(result.verdict))) return [];
  if (hit[0]) return [{ title: 'No episode with a fault came to a result', reason: hit[0].result.reasons.join('; ') }];
  const [first] = triesOf(episodes);
  if (!first && !isWhole) return [];
  const advice = 'none was tried; increase --for or --episodes, and check that the faults of --fault are available';
  return [{ title: 'No fault took effect', reason: first ? `${first.kind}: ${first.error}` : advice }];
}

/** One vacuous episode under faults may be chance. */
function idleWorkloads(episodes: readonly Execution[], duties: Duties | undefined): readonly Gap[] {
  return (duties?.namedWorkloads ?? []).flatMap(workload => {
    const own = episodes.filter(({ result }) => result.workload === workload);
    const idle = own.filter(({ unanswered, isCutShort }) => unanswered.length > 0 && !isCutShort);
    const isChance = idle.length < 2 && idle.every(({ planned }) => planned.length > 0);
    if (isChance || own.some(({ result }) => isConclusive(result.verdict))) return [];
    return [{ title: `The workload ${workload} tested nothing`, reason: `${idle[0]?.result.title}` }];
  });
}
