/**
 * Judges what a run recorded: which checkers apply, what the run had to do for its verdict to mean something, and what
 * cannot be held against a system whose run was cut short.
 */
import { statSync } from 'node:fs';
import { exitCode, OrdealError } from '../base/errors.ts';
import { shownPath } from '../base/shown-path.ts';
import { showCount } from '../base/text.ts';
import { wallMs, wallTime } from '../base/time.ts';
import { checkerByName } from '../checker/catalogue.ts';
import type { Checker, CheckResult } from '../checker/checker.ts';
import { sumOf } from '../checker/measure/availability.ts';
import { planRun } from '../config/plan/plan-run.ts';
import { loadQuarantine } from '../config/quarantine.ts';
import { withQuarantine } from '../gate/quarantine.ts';
import { parseThreshold } from '../gate/thresholds.ts';
import { conclude } from '../gate/verdict.ts';
import { whySkipped } from '../history/skipped-fault.ts';
import { judge } from '../judge/judge.ts';
import type { Judgement } from '../judge/judging.ts';
import { openFaults } from '../run/nemesis/ledger.ts';
import { describeSystem, type PlannedRun } from '../run/plan.ts';
import type { RunFacts } from '../run/run.ts';
import type { RunDirectory } from '../run/run-directory.ts';
import { unlistedAnswers } from './unlisted-answers.ts';
import { writeReport } from './write-report.ts';
import { type JudgedRun, writeVerdict } from './write-verdict.ts';

/** Judging needs no system. */
type JudgedPlan = Omit<PlannedRun, 'system'>;

interface EndedRun extends JudgedPlan {
  readonly directory: RunDirectory;
  readonly facts: RunFacts;
}

export async function judgeRun({ directory, facts: found, ...planned }: EndedRun): Promise<JudgedRun> {
  const { plan, workload } = planned;
  const judged = await judge({
    file: directory.history,
    model: workload.model ?? undefined,
    checkers: checkersFor(planned, found),
    expectation: {
      functions: workload.functions,
      plannedFaults: plan.schedule.length,
      skippedFaults: found.skipped.map(whySkipped),
      otherRuns: planned.otherRuns,
    },
  });
  // The history of another case has them already.
  const notes = [...new Set([...(found.notes ?? []), ...unlistedAnswers(judged, plan.workload)])];
  const facts = notes.length === 0 ? found : { ...found, notes };
  const known = planned.quarantines?.flatMap(loadQuarantine) ?? [];
  const today = wallTime().slice(0, 10);
  const judgement = {
    ...judged,
    results: [...judged.results, ...messagesOf(facts, sumOf(judged.availability.total))],
    diagnosis: withQuarantine(judged.diagnosis, known, { system: describeSystem(plan), nemesis: plan.nemesis, today }),
  };
  const thresholds = (plan.thresholds ?? []).map(text => parseThreshold(text, planned.checkers));
  return { facts, judgement, verdict: conclude(judgement, withFalseAlarm(facts, judgement), thresholds) };
}

/** What the network between the nodes has seen, as if a checker had measured it. */
function messagesOf({ traffic }: RunFacts, operations: number): readonly CheckResult[] {
  if (!traffic) return [];
  const { messages, remarks } = traffic;
  const perOperation = Number((messages / Math.max(1, operations)).toFixed(2));
  const sentence =
    messages === 0
      ? 'none between nodes'
      : `${perOperation} between nodes for each operation, ${showCount(messages)} in all`;
  const summary = [sentence, ...remarks].join('; ');
  const stats = { messages, 'per operation': perOperation };
  return [{ checker: 'messages', validity: 'valid', isMeasure: true, summary, stats }];
}

/** Exported for tests. */
export function checkersFor(
  planned: JudgedPlan,
  facts: Pick<RunFacts, 'interrupted' | 'endedEarly' | 'model'>,
): readonly (string | Checker)[] {
  const ofTests = facts.model === undefined ? [] : [planned.plan.consistency ?? 'linearizable'];
  const chosen = [...ofTests, ...plannedCheckers(planned)];
  const hasNoEnd = facts.interrupted || facts.endedEarly !== undefined;
  return hasNoEnd
    ? chosen.filter(checker => !(typeof checker === 'object' ? checker : checkerByName(checker)).judgesEnd)
    : chosen;
}

/** The checkers of the workload, with the consistency model that the plan chose, and those that were asked for. */
export function plannedCheckers({ plan, workload, checkers }: JudgedPlan): readonly (string | Checker)[] {
  return [...workload.checkers.map(name => (name === 'linearizable' ? (plan.consistency ?? name) : name)), ...checkers];
}

/**
 * The live check and the checker of the whole history share nothing but the models: when they disagree, one of them is
 * wrong, and the run is an error. Exported for tests.
 */
export function withFalseAlarm(facts: RunFacts, { results }: Pick<Judgement, 'results'>): RunFacts {
  const verdict = results.find(({ checker }) => checker === 'linearizable')?.validity;
  if (facts.endedEarly === undefined || verdict !== 'valid') return facts;
  const bug = 'THIS IS A BUG IN ORDEAL, not in your system; please report it with the history';
  const why = `the run was ended because ${facts.endedEarly}, but the checker of the whole history found an order`;
  return { ...facts, errors: [...facts.errors, `${bug}: ${why}`] };
}

function factsOfBrokenRun({ ledger }: RunDirectory, cause: string): RunFacts {
  const active = openFaults(ledger).map(({ kind, description }) => `${kind} ${description} may not have been undone`);
  return { errors: [cause, ...active], crashed: null, interrupted: true, skipped: [] };
}

/** Leaves the verdict and the report of a run that an error has ended, with the exit code of that error. Never rejects. */
export async function judgeEndedRun(run: Omit<EndedRun, 'facts'>, error: unknown): Promise<void> {
  if (!(error instanceof OrdealError) || error.exit === exitCode.interrupted) return;
  try {
    const judged = await judgeRun({ ...run, facts: factsOfBrokenRun(run.directory, error.message) });
    writeReport(run.directory, { ...judged, verdict: { ...judged.verdict, exit: error.exit } });
  } catch {
    // This machine may have run out of something. The run can be judged later, like one that was killed.
  }
}

/** A run writes to its history at least this often. */
const quietMs = 10_000;

/**
 * Judges a run that was killed before it could do so itself, and writes its verdict. Errors: `RUN_GOES_ON` when something
 * was recorded a moment ago.
 */
export async function judgeKilledRun(directory: RunDirectory): Promise<void> {
  if (wallMs() - statSync(directory.history).mtimeMs < quietMs) {
    throw new OrdealError(`${shownPath(directory.path)}: the run is still going on, or was killed a moment ago`, {
      code: 'RUN_GOES_ON',
      hint: 'wait until it ends; a run that was killed can be judged 10 s later',
      exit: exitCode.unavailable,
    });
  }
  const planned = await planRun({ plan: directory.plan }, { toRun: false });
  const facts = factsOfBrokenRun(directory, 'the run was killed, or ended with an error, before it was judged');
  writeVerdict(directory.verdict, await judgeRun({ ...planned, directory, facts }));
}
