/**
 * What is printed while episodes run: of outcomes that are alike, only the first.
 */
import { symptomOf } from '../../diagnosis/signature.ts';
import { isRoutine } from '../../outcome/verdict.ts';
import { describeSystem } from '../../run/plan.ts';
import type { CaseOutcome } from '../../session/cases.ts';
import type { ShownPool } from '../shown-pool.ts';
import { caseText } from './run-text.ts';
import type { WorkContext } from './work.ts';

export interface EpisodeNews {
  /** Returns whether it was news. */
  readonly onOutcome: (outcome: CaseOutcome) => boolean;
  readonly onGivenUp: (name: string) => void;
}

export function episodeNews(shown: ShownPool, context: WorkContext): EpisodeNews {
  const told = new Set<string>();
  return {
    onGivenUp: name => shown.notice(`${name} cannot be started; skipping its remaining episodes`),
    onOutcome(outcome) {
      const { name, got, plan, verdict } = outcome;
      const what = verdict.cause
        ? [describeSystem(plan), symptomOf({ ...plan, signature: verdict.cause })]
        : [name, got];
      const isNews = !isRoutine(got) && !told.has(what.join());
      told.add(what.join());
      shown.write((isNews ? caseText(outcome) : '') + context.onOutcome(outcome), context.stream);
      return isNews;
    },
  };
}
