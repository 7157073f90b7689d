/**
 * Tries the states of one recording, one after the other on its cluster. When one fails, the milder states at the same instant
 * follow, so that the finding names the mildest model that it needs.
 */
import { present } from '../../base/assert.ts';
import { Random } from '../../base/random.ts';
import { symptomOf } from '../../diagnosis/signature.ts';
import { crashState } from '../../fault/kinds/crash-state.ts';
import type { CaseOutcome } from '../../orchestrator/case.ts';
import { KeptCluster } from '../../orchestrator/pool/kept-cluster.ts';
import { Chooser } from '../../run/crash-states/chooser.ts';
import type { CrashState } from '../../run/crash-states/models.ts';
import type { CrashRecording } from '../../run/crash-states/recording.ts';
import { type Candidate, candidateFor, milderStates } from '../../run/crash-states/states.ts';
import type { CrashTrial } from '../../run/crash-states/trial.ts';
import type { PlannedRun } from '../../run/plan.ts';
import { isConclusive, isRoutine } from '../../verdict/verdict.ts';
import { aimed } from './plans.ts';
import type { Search } from './search.ts';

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
  /** Whether the recorded history has a violation of its own, which would show in every later state. */
  private isSpoilt = false;

  /** `planned` is the run that records. */
  constructor(search: Search, planned: PlannedRun) {
    this.search = search;
    this.cluster = new KeptCluster(search.journal.out);
    this.planned = { ...planned, system: this.cluster.serving(planned.system) };
  }

  /** Resolves with whether there was a recording whose states could be tried. */
  async run(mostTries: number): Promise<boolean> {
    const trial: CrashTrial = {};
    const control = this.search.mayTry() ? await this.execute(this.planned, trial) : null;
    if (control) this.search.report(control);
    if (!trial.recording || !control || !hasResult(control) || worstOf(control) !== undefined) return false;
    this.search.noteRecorded();
    await this.tryStates(trial.recording, mostTries);
    return true;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster[Symbol.asyncDispose]();
  }

  private async tryStates(recording: CrashRecording, mostTries: number): Promise<void> {
    const { search } = this;
    const random = Random.fromSeed(this.planned.plan.seed).fork('states');
    const chooser = new Chooser(recording, random, { tries: search.tries, isOwn: group => search.isOwn(group) });
    let counted = 0;
    for (let tries = 0; tries < mostTries && this.errors < mostErrors && !this.isSpoilt; tries++) {
      const candidate = chooser.next();
      const outcome = candidate && search.mayTry() ? await this.tryCandidate(recording, candidate) : null;
      search.count({ known: chooser.known - counted, tried: outcome && hasResult(outcome) ? 1 : 0 });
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
    // The other states of its group would mostly wait for the same deadline.
    if (worstOf(outcome) !== undefined || !isRoutine(outcome.got)) this.search.tries.set(candidate.group, Infinity);
    this.isSpoilt = worstOf(outcome) !== undefined && !outcome.record?.observations?.crashState;
    if (worstOf(outcome) === undefined || this.isSpoilt) this.search.report(outcome);
    else await this.investigate(recording, candidate, outcome);
    if (recordsRecovery) this.sinceRecovery = 0;
    if (trial.recovery && outcome.isClean) await this.tryStates(trial.recovery, triesPerRecovery);
    return outcome;
  }

  /** Reports the mildest failure first, so that it is the one that is printed and kept as a regression plan. */
  private async investigate(recording: CrashRecording, candidate: Candidate, first: CaseOutcome): Promise<void> {
    const { search } = this;
    const key = JSON.stringify([symptomIn(first), candidate.subjects, first.blocking.length > 0]);
    const isNew = !search.investigated.has(key);
    search.investigated.add(key);
    if (!isNew) return search.report(first);

    const milder = milderStates(recording, candidate.state).toReversed();
    const tried: CaseOutcome[] = [];
    /** The last that fails, before one does not. */
    const descend = async (states: readonly CrashState[]): Promise<CaseOutcome | undefined> => {
      let failed: CaseOutcome | undefined;
      for (const state of states) {
        const outcome = await this.tryState({ recording, state });
        if (outcome) tried.push(outcome);
        if (!outcome || symptomIn(outcome) !== symptomIn(first)) break;
        failed = outcome;
      }
      return failed;
    };
    const mildest =
      (await descend(milder.filter(({ model }) => model !== 'directory'))) ??
      (await descend(milder.filter(({ model }) => model === 'directory'))) ??
      first;
    this.noteMildest(mildest);
    for (const outcome of new Set([mildest, first, ...tried])) search.report(outcome);
  }

  private noteMildest(outcome: CaseOutcome): void {
    const { journal } = this.search;
    const state = outcome.run?.facts.crashState;
    journal.append({
      type: 'shrunk',
      path: journal.pathOf(present(outcome.directory)),
      signature: present(worstOf(outcome)),
      rate: null,
      size: `model ${state?.model}: ${state?.description}`,
      needs: null,
      confirmed: [crashState.name],
    });
  }

  private tryState(trial: CrashTrial): Promise<CaseOutcome | null> {
    const recording = present(trial.recording);
    const state = present(trial.state);
    const { group } = candidateFor(recording, state);
    const planned = aimed(this.planned, { model: state.model, group, firstGroup: recording.firstCrash?.group });
    return this.execute(planned, trial);
  }

  private async execute(planned: PlannedRun, crashTrial: CrashTrial): Promise<CaseOutcome | null> {
    const outcome = await this.search.run({ ...planned, crashTrial });
    this.errors = outcome?.error ? this.errors + 1 : 0;
    if (outcome?.error) await this.cluster[Symbol.asyncDispose]();
    return outcome;
  }
}

function hasResult(outcome: CaseOutcome): boolean {
  return isConclusive(outcome.got) || worstOf(outcome) !== undefined;
}

/** The signature of the most severe violation, claimed or not. */
function worstOf({ blocking, waived, observed }: CaseOutcome): string | undefined {
  return [...blocking, ...waived, ...observed][0]?.signature;
}

function symptomIn({ blocking, waived, observed, plan }: CaseOutcome): string | undefined {
  const [worst] = [...blocking, ...waived, ...observed];
  return worst && symptomOf({ ...worst, workload: plan.workload });
}
