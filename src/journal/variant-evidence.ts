/** What the runs of one system show about the clusters that they ran on. */
import { groupBy } from '../base/group-by.ts';
import { runsOfDeadClusters } from './dead-clusters.ts';
import type { Execution } from './execution.ts';
import { hasVariants, type Variant } from './variants.ts';
import { isRoutine } from '../verdict/verdict.ts';

export type Runs = readonly Execution[];

/** Each has the runs that shared a cluster and its faults. */
export function episodesIn(runs: Runs): readonly Runs[] {
  return [...groupBy(runs, each => each.alongside ?? each.path ?? each).values()];
}

/** Whether one episode has worked with all of these variants. */
export function isProven(variants: readonly Variant[], all: Runs): boolean {
  const episodes = episodesIn(all.filter(each => hasVariants(each.variants ?? [], variants)));
  return episodes.some(episode => hasWorkingRun(episode) && !ownFailure(episode, all));
}

export function hasWorkingRun(episode: Runs): boolean {
  const broken = brokenIn(episode);
  return episode.some(run => run.end !== 'interrupted' && !broken.includes(run));
}

/** A broken run whose workload has not ended like that on the described cluster without faults. */
export function ownFailure(episode: Runs, all: Runs): Execution | undefined {
  const isShared = ({ result: { workload, verdict } }: Execution): boolean => {
    const described = all.filter(({ variants, begun }) => variants?.length === 0 && begun.length === 0);
    const broken = episodesIn(described).flatMap(brokenIn);
    return broken.some(({ result }) => result.workload === workload && result.verdict === verdict);
  };
  return brokenIn(episode).find(run => !isShared(run));
}

/** The runs that would keep the audit from passing, for another reason than a wrong response. */
function brokenIn(episode: Runs): Runs {
  const dead = runsOfDeadClusters(episode);
  return episode.filter(run => {
    const { verdict } = run.result;
    if (verdict === 'fail') return run.violations.some(each => each.status === 'violated' && !each.isWrongResponse);
    if (verdict === 'unknown') return !run.isCutShort || run.contradicted.includes('recovery');
    return dead.has(run) || (!isRoutine(verdict) && !run.failsSelfTest);
  });
}
