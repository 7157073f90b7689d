/**
 * Tries the states of one recording, one after the other on its cluster. When one fails, the milder states at the same instant
 * follow, so that the finding names the mildest model that it needs.
 */
import { present } from '../../base/assert.ts';
import { Random } from '../../base/random.ts';
import { symptomOf } from '../../diagnosis/signature.ts';
import { crashState } from '../../fault/kinds/crash-state.ts';
import type { CaseOutcome } from '../../orchestrator/case.ts';
import type { JournalWriter } from '../../orchestrator/journal/writer.ts';
import { KeptCluster } from '../../orchestrator/pool/kept-cluster.ts';
import type { Pool } from '../../orchestrator/pool/pool.ts';
import { Chooser, type GroupTries } from '../../run/crash-states/chooser.ts';
import type { CrashState } from '../../run/crash-states/models.ts';
import { type CrashRecording, digestOf } from '../../run/crash-states/recording.ts';
import { type Candidate, candidateFor, milderStates } from '../../run/crash-states/states.ts';
import type { CrashTrial } from '../../run/crash-states/trial.ts';
import type { PlannedRun } from '../../run/plan.ts';
import { aimed } from './plans.ts';

/** What the lanes of one audit share. */
export interface Search {
  readonly name: string;
  readonly pool: Pick<Pool, 'run'>;
  readonly journal: JournalWriter;
  readonly timeIsUp: AbortSignal;
  readonly tries: GroupTries;
  /** The failures whose mildest model has been looked for. */
  readonly investigated: Set<string>;
  /** Takes one try from the budget. False if none is left. */
  readonly mayTry: () => boolean;
  readonly onCounts: (added: { readonly known: number; readonly tried: number }) => void;
  readonly onOutcome: (outcome: CaseOutcome) => void;
}

/** So many states pass between two recordings of a recovery. */
const recoveryEvery = 12;
const triesPerRecovery = 3;
/** In a row. */
const mostErrors = 3;

export class Lane implements AsyncDisposable {
  private readonly search: Search;
  private readonly planned: PlannedRun;
  private readonly cluster: KeptCluster;
  private sinceRecovery = 0;
  private errors = 0;

  /** `planned` is the run that records. */
  constructor(search: Search, planned: PlannedRun) {
    this.search = search;
    this.cluster = new KeptCluster(search.journal.out);
    this.planned = { ...planned, system: this.cluster.serving(planned.system) };
  }

  /** Resolves with whether there was a recording whose states could be tried. */
  async run(mostTries: number): Promise<boolean> {
    const trial: CrashTrial = {};
    const control = await this.execute(this.planned, trial);
    if (control) this.search.onOutcome(control);
    // What the recording itself got wrong would show in every state.
    if (!trial.recording || !control?.isClean || control.waived.length > 0) return false;
    await this.tryStates(trial.recording, mostTries);
    return true;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster[Symbol.asyncDispose]();
  }

  private async tryStates(recording: CrashRecording, mostTries: number): Promise<void> {
    const { search } = this;
    const chooser = new Chooser(recording, Random.fromSeed(this.planned.plan.seed).fork('states'), search.tries);
    let counted = 0;
    for (let tries = 0; tries < mostTries && this.errors < mostErrors; tries++) {
      const candidate = chooser.next();
      const outcome = candidate && search.mayTry() ? await this.tryCandidate(recording, candidate) : null;
      search.onCounts({ known: chooser.known - counted, tried: outcome?.end === 'complete' ? 1 : 0 });
      counted = chooser.known;
      if (!outcome) return;
    }
  }

  private async tryCandidate(recording: CrashRecording, candidate: Candidate): Promise<CaseOutcome | null> {
    const { state } = candidate;
    const isFirstCrash = !recording.firstCrash && state.model === 'unsynced-data';
    const recordsRecovery = ++this.sinceRecovery > recoveryEvery && isFirstCrash;
    const trial: CrashTrial = { recording, state, recordsRecovery };
    const outcome = await this.tryState(trial);
    if (!outcome) return null;
    if (worstOf(outcome) === undefined) this.search.onOutcome(outcome);
    else await this.investigate(recording, candidate, outcome);
    if (recordsRecovery) this.sinceRecovery = 0;
    if (trial.recovery && outcome.isClean) await this.tryStates(trial.recovery, triesPerRecovery);
    return outcome;
  }

  /** Reports the mildest failure first, so that it is the one that is printed and kept as a regression plan. */
  private async investigate(recording: CrashRecording, candidate: Candidate, first: CaseOutcome): Promise<void> {
    const { search } = this;
    search.tries.set(candidate.group, Infinity);
    const key = JSON.stringify([symptomIn(first), candidate.subjects]);
    const isNew = !search.investigated.has(key);
    search.investigated.add(key);
    if (!isNew) return search.onOutcome(first);

    const others: CaseOutcome[] = [];
    const digests = new Set<string>();
    let mildest = { state: candidate.state, outcome: first };
    for (const state of milderStates(recording, candidate.state)) {
      const digest = digestOf(recording, state);
      if (digests.has(digest)) continue;
      digests.add(digest);
      const outcome = await this.tryState({ recording, state });
      if (outcome) others.push(outcome);
      if (!outcome || symptomIn(outcome) !== symptomIn(first)) continue;
      mildest = { state, outcome };
      break;
    }
    if (!search.timeIsUp.aborted) this.noteMildest(mildest.state, mildest.outcome);
    for (const outcome of new Set([mildest.outcome, first, ...others])) search.onOutcome(outcome);
  }

  private noteMildest({ model }: CrashState, outcome: CaseOutcome): void {
    const { journal } = this.search;
    journal.append({
      type: 'shrunk',
      path: journal.pathOf(present(outcome.directory)),
      signature: present(worstOf(outcome)),
      rate: { failed: 1, runs: 1 },
      size: `model ${model}: ${outcome.run?.facts.crashState?.description}`,
      needs: null,
      confirmed: [crashState.name],
    });
  }

  private tryState(trial: CrashTrial): Promise<CaseOutcome | null> {
    const recording = present(trial.recording);
    const state = present(trial.state);
    const { group } = candidateFor(recording, state);
    return this.execute(
      aimed(this.planned, { model: state.model, group, firstGroup: recording.firstCrash?.group }),
      trial,
    );
  }

  private async execute(planned: PlannedRun, crashTrial: CrashTrial): Promise<CaseOutcome | null> {
    const { name, pool, timeIsUp } = this.search;
    const each = { name, planned: { ...planned, crashTrial }, expect: null, sameHistoryAs: null };
    // A state under way is finished, but a recording would come too late.
    const limits = { noRetryAfter: timeIsUp, ...(!crashTrial.recording && { discard: timeIsUp }) };
    const outcome = await pool.run({ ...each, ...limits }, timeIsUp);
    this.errors = outcome?.error ? this.errors + 1 : 0;
    if (outcome?.error) await this.cluster[Symbol.asyncDispose]();
    return outcome;
  }
}

/** The signature of the most severe violation, claimed or not. */
function worstOf({ blocking, waived, observed }: CaseOutcome): string | undefined {
  return [...blocking, ...waived, ...observed][0]?.signature;
}

function symptomIn(outcome: CaseOutcome): string | undefined {
  const signature = worstOf(outcome);
  return signature && symptomOf({ signature, workload: outcome.plan.workload });
}
