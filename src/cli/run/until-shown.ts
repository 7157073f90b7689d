/**
 * `ordeal run --plan FILE --until SIGNATURE`: tries until the finding shows again, or until so many runs have passed that it is probably
 * gone. A cluster whose run has passed serves the next one.
 */
import { conflict } from '../../base/errors.ts';
import { withPlan } from '../../config/plan/plan-run.ts';
import type { RunFile } from '../../config/run-file.ts';
import { areRelated, symptomsOf } from '../../diagnosis/known-bug.ts';
import type { CaseOutcome, PlannedCase } from '../../orchestrator/case.ts';
import { everyOutcome } from '../../orchestrator/mix/outcomes.ts';
import { incidentPlans } from '../../orchestrator/reproduce/incident-plans.ts';
import { reproduce } from '../../orchestrator/reproduce/reproduce.ts';
import { suspectsBeside } from '../../orchestrator/suspects.ts';
import type { Plan } from '../../run/plan.ts';
import { cleanRunsNeeded } from '../../verdict/fixed.ts';
import { isFailure, isRoutine } from '../../verdict/verdict.ts';
import { shownPool } from '../shown-pool.ts';
import { caseText } from './run-text.ts';
import { planCase, type Work, type WorkContext } from './work.ts';

interface Replay {
  readonly each: PlannedCase;
  readonly signature: string;
  readonly parts: readonly Plan[];
  /** How many runs make it unlikely that the finding is still there. */
  readonly runs: number;
}

export async function untilShown({ request }: RunFile, signature: string): Promise<Work> {
  if (request.plan === undefined)
    throw conflict('--until needs the plan of a failure', 'add --plan .ordeal/latest/plan.json');
  if (!/^[^:\s]+:./.test(signature))
    throw conflict(`--until takes a signature, not "${signature}"`, 'a failure prints it, such as lost-write:lin-kv');
  const each = await planCase({ name: '', request, expect: null, sameHistoryAs: null });
  const { failure } = each.planned.plan;
  // The rate belongs to the plan as it is, and to the finding for which it was measured.
  const rate = failure?.signature === signature && failure.failed > 1 ? failure : null;
  const parts = rate ? [] : incidentPlans(each.planned, suspectsBeside(request.plan, signature));
  const runs = cleanRunsNeeded(rate ?? { failed: 1, runs: 1 });
  return {
    plans: [each, ...parts.map(plan => ({ ...each, planned: withPlan(each.planned, plan) }))],
    obligations: [{ kind: 'regression', name: each.name, subject: signature, isNamed: true, runs }],
    run: context => replay({ each, signature, parts, runs }, context),
  };
}

async function replay({ each, signature, parts, runs }: Replay, context: WorkContext): Promise<void> {
  const { stream, quiet, noNewRuns } = context;
  const told = new Set<string>();
  let ended = 0;
  await using shown = shownPool({ ...context, status: () => [`${ended} of at most ${runs} tries`] });
  context.onShown(shown.notice);
  const what = parts.length > 0 ? 'the faults around the incident' : 'the plan';
  if (!quiet) shown.notice(`Repeating ${what} until ${signature} shows, at most ${runs} times.`);
  const tell = (outcome: CaseOutcome): void => {
    const news = `${outcome.got} ${outcome.verdict.cause ?? outcome.verdict.title}`;
    if (!isRoutine(outcome.got) && !told.has(news)) shown.write(caseText(outcome), stream);
    told.add(news);
  };
  const showing = await reproduce(
    { parts, whole: each.planned.plan },
    {
      atMost: runs,
      noNewRuns,
      shows: outcome => everyOutcome(outcome).some(own => resembles(own, signature)),
      async run(plan, { discard, noNewRuns: stop }) {
        const planned = withPlan(each.planned, plan);
        const outcome = await shown.pool.run({ ...each, planned, discard, endsAtViolation: true }, stop);
        if (!outcome) return null;
        ended++;
        // A violation cuts the checks of the other workloads short.
        const failed = everyOutcome(outcome).filter(({ got }) => isFailure(got));
        for (const own of failed.length > 0 ? failed : everyOutcome(outcome)) tell(own);
        return outcome;
      },
    },
  );
  const result = showing ? `It showed again in try ${ended}` : `It did not show in ${ended} of the ${runs} tries`;
  shown.write(`\n${result}.\n`, stream);
}

/** Timing decides which workload of a mix sees a bug, and what it is called: a lost write may show as a stale read, and the reverse. */
function resembles({ blocking, waived, observed }: CaseOutcome, signature: string): boolean {
  const symptomOf = (text: string): string => text.replace(/:.*/, '');
  const sought = symptomOf(signature);
  return [...blocking, ...waived, ...observed].some(found => {
    const seen = symptomOf(found.signature);
    const follows = symptomsOf({ symptoms: [sought] }).includes(seen);
    return follows || symptomsOf({ symptoms: [seen] }).includes(sought) || areRelated(sought, seen);
  });
}
