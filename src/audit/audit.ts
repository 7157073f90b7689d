/**
 * The search of one system: gives the planner's episodes to the episode loop, and tells the planner what the journal has gained. It
 * keeps no results; they are derived from the journal.
 *
 * One episode at a time waits for the pool, so each is chosen with nearly everything that is known.
 */
import { join } from 'node:path';
import { present } from '../base/assert.ts';
import { Random } from '../base/random.ts';
import { nanosPerMs, systemClock } from '../base/time.ts';
import { withPlan } from '../config/plan/plan-run.ts';
import { type FailoverTimes, failoverLimitMs, longestLimitMs, untilFailover } from '../fault/until-failover.ts';
import type { HistoryEvent } from '../history/event.ts';
import { isTrial } from '../journal/execution.ts';
import { factsOf } from '../journal/journal.ts';
import { type EntryOf, entriesOfType } from '../journal/schema.ts';
import type { Plan, PlannedRun } from '../run/plan.ts';
import type { RunDirectory } from '../run/run-directory.ts';
import { readCoverage, readUntraced } from '../runtime/functions.ts';
import { readPoints } from '../runtime/points.ts';
import type { CaseOutcome } from '../orchestrator/case.ts';
import { suspectsOf } from '../orchestrator/suspects.ts';
import type { Shard } from '../orchestrator/episodes/draw.ts';
import { type EpisodeSource, type EpisodesOptions, runEpisodes } from '../orchestrator/episodes/episodes.ts';
import type { JournalWriter } from '../orchestrator/journal/writer.ts';
import type { FailingPlan } from '../orchestrator/keep-plan.ts';
import type { PooledCase } from '../orchestrator/pool/pooled-case.ts';
import { untilServingMs } from '../survey/facts.ts';
import type { CrashShare } from './crash-states/share.ts';
import { DataAndLoadSampler } from './data-and-load.ts';
import { Ending } from './ending.ts';
import { Feedback } from './feedback.ts';
import { ReachedFunctions } from './function-coverage.ts';
import { investigate, type Lead } from './investigate.ts';
import { leaderNotice } from './leader-notice.ts';
import { Planner } from './planner/planner.ts';
import type { Episode } from './planner/space.ts';
import { PointCoverage } from './point-coverage.ts';
import { recordedBehaviour } from './recorded-behaviour.ts';
import { planReplay, replayBaseline, setupIn } from './replay.ts';
import { ShrinkQueue } from './shrink-queue.ts';
import { hasOwnContainers, planEpisode, type Subject } from './subject.ts';
import type { Survey } from './survey/survey.ts';

export interface AuditOptions extends Pick<EpisodesOptions, 'pool' | 'onGivenUp'> {
  /** That to which the pool appends. */
  readonly journal: JournalWriter;
  readonly signal: AbortSignal;
  /** See `Ending`. */
  readonly noNewRuns: AbortSignal;
  /** Whether the survey of the store began in time, so that an episode follows it in any case. @default false */
  readonly owesEpisode?: boolean;
  readonly leftMs: () => number;
  /** See `EndingOptions`. */
  readonly overtimeMs?: () => number;
  readonly onOutcome: (outcome: CaseOutcome) => void;
  readonly onShrunk: (plan: FailingPlan, original: Plan) => void;
  readonly onNotice: (sentence: string) => void;
}

export interface Share {
  readonly seed: string;
  readonly shard: Shard;
  /** Of all shards together. */
  readonly mostEpisodes: number;
  /** @default it has none */
  readonly crashStates?: CrashShare;
  /** Whether the first failure ends the audit. */
  readonly bails?: boolean;
  /** @default the first pass keeps its usual order */
  readonly budgetMs?: number;
}

/** An audit of a user's containers is short if it has time for fewer starts. Under faults, they may start slower than in the survey. */
const ampleStarts = 30;
const assumedStartMs = 20_000;

export class Audit implements EpisodeSource {
  readonly names: readonly [string];
  readonly ahead = 1;
  readonly planner: Planner;
  readonly survey: Survey;
  /** The title of the finding that is being shrunk. */
  shrinking: string | null = null;
  readonly subject: Subject;
  readonly share: Share;
  /** The faults for which the cluster of the survey should be prepared, so that the first episode can take it over. */
  readonly firstFaults: Plan['schedule'] = [];
  private readonly data: DataAndLoadSampler;
  private readonly points = new PointCoverage();
  private readonly functions = new ReachedFunctions();
  private readonly ending = new Ending();
  private readonly clock = systemClock();
  /** When each episode under way ended its main phase. */
  private readonly healedAt = new Map<number | undefined, number>();
  private readonly finished = new Set<number | undefined>();
  private readonly failoverTimes: FailoverTimes[] = [];
  private number: number;
  /** Withdraws the episode that waits for its turn. */
  private waiting: AbortController | null = null;

  constructor(subject: Subject, survey: Survey, share: Share) {
    this.names = [subject.name];
    this.subject = subject;
    this.survey = survey;
    this.share = share;
    this.data = new DataAndLoadSampler(subject);
    this.number = share.shard.index - share.shard.count;
    this.planner = new Planner(survey.space, Random.fromSeed(share.seed), share.shard);
    this.planner.triggers.addBugs(subject.base.known?.bugs ?? []);
    const { budgetMs } = share;
    const startMs = survey.facts && untilServingMs(survey.facts);
    if (this.needsEssentials(startMs))
      this.firstFaults = this.planner.beginWithEssentials().flatMap(({ schedule }) => schedule);
    if (budgetMs !== undefined) this.planner.orderFor({ budgetMs, extraMs: startMs });
    if (this.needsCalmStart()) this.planner.beginWith('no faults');
    // The survey has been without faults, and may have left time for only one episode.
    else if (survey.guessed.length > 0) this.planner.beginWith('faults');
  }

  async next(): Promise<PooledCase | null> {
    const { subject, survey, share, ending } = this;
    do this.number += share.shard.count;
    while (this.finished.has(this.number));
    const { number } = this;
    const episode = number <= share.mostEpisodes && this.planner.next();
    if (!episode) {
      this.number -= share.shard.count;
      return null;
    }
    this.waiting = new AbortController();
    const noNewRuns = this.waiting.signal;
    const needsOverlay = episode.moves.some(({ kind }) => survey.overlayKinds.has(kind));
    const { plan: bare, ...objects } = await planEpisode(subject, episode, {
      seed: `${share.seed}-${number}`,
      ...(needsOverlay && { network: 'overlay' }),
      // With slow elections, the proof takes as long as the faults. Later episodes make it.
      ...(episode.isEssential && subject.request.quorum === 'auto' && { quorum: 'off' }),
    });
    const plan = { ...(episode.extreme ? bare : this.data.addTo(bare, episode.pattern)), episode: number };
    // The episode before it may yet show that failovers take longer.
    const decide = (): PlannedRun => ({ ...objects, plan: { ...plan, schedule: this.withFailovers(plan, episode) } });
    return {
      ...{ name: subject.name, planned: decide(), decide, expect: null, sameHistoryAs: null },
      purpose: {
        role: 'episode',
        opening: this.planner.opening,
        ...(episode.stormLength ? { endsWithStorm: true } : {}),
        isOptionalSize: episode.nodes !== survey.space.nodeCounts[0],
      },
      repeatsStarved: 'in-time',
      wrapUp: AbortSignal.any([ending.wrapUp]),
      discard: ending.discard,
      noNewRuns,
      onTurn: () => {
        this.waiting = null;
        ending.noteBegun();
      },
      onEvent: event => this.watch(plan, event),
      onRecorded: directory => this.learn(episode, directory, plan.nodes),
    };
  }

  async run(options: AuditOptions): Promise<void> {
    const { journal, noNewRuns, leftMs, overtimeMs = () => 0, owesEpisode = false } = options;
    const { ending, clock } = this;
    const feedback = new Feedback(this.planner, this.survey.guesses, options.onNotice);
    const noteLeader = leaderNotice(this.subject, options.onNotice);
    const queue = new ShrinkQueue<Lead>({ leftMs, elapsedMs: () => journal.spentMs() }, (lead, budgetMs) =>
      this.shrink(lead, { ...options, budgetMs }),
    );
    queue.add(await this.catchUp(journal, feedback), { hasBreadth: false });
    if (this.finished.size > 0) ending.noteResult();
    using _ = ending.watch({ clock, noNewRuns, leftMs, overtimeMs, owesEpisode });
    const onOutcome = (outcome: CaseOutcome, episode: PooledCase): void => {
      const planned = withPlan(episode.planned, outcome.plan);
      const path = outcome.directory && journal.pathOf(outcome.directory);
      const execution = present(
        journal.entries.findLast((each): each is EntryOf<'run'> => each.type === 'run' && each.path === path),
      );
      this.finished.add(execution.episode);
      ending.noteResult(this.closingMsOf(outcome));
      if (outcome.alongside === undefined) this.appendPoints(journal);
      else this.planner.isStarved = outcome.run?.facts.starved !== undefined;
      if (outcome.alongside === undefined) this.reorder(outcome, leftMs());
      options.onOutcome(outcome);
      noteLeader(outcome);
      this.failoverTimes.push(execution);
      const found = feedback.take(execution);
      if (execution.contradicted.includes('recovery')) this.reconsider();
      const suspects = (found && suspectsOf(outcome, found.signature)) ?? [];
      const leads = found ? [{ ...found, execution, planned, suspects }] : [];
      queue.add(leads, { hasBreadth: this.planner.stage !== 'singles' });
    };
    try {
      await replayBaseline(this.subject, this.survey, { ...options, onOutcome, discard: ending.discard });
      await runEpisodes(this, { ...options, onOutcome, noNewRuns: ending.noNewRuns });
    } finally {
      const packages = this.functions.unreached;
      if (packages.length > 0) journal.append({ type: 'functions', name: this.subject.name, packages });
      await queue.finish();
    }
  }

  /** The next episode was drawn before this result, and might spend minutes on the same deadlines. */
  private reconsider(): void {
    if (!this.waiting || !this.planner.takeBack()) return;
    this.waiting.abort();
    this.number -= this.share.shard.count;
  }

  private needsEssentials(startMs = 0): boolean {
    const { budgetMs = Infinity, shard } = this.share;
    const isShort = budgetMs < ampleStarts * Math.max(assumedStartMs, startMs);
    return isShort && shard.index === 1 && hasOwnContainers(this.subject);
  }

  /** A storm would be blamed for a bug that needs no fault, if it can be the last episode or the survey has seen such a bug. */
  private needsCalmStart(): boolean {
    const { shard, bails = false, mostEpisodes } = this.share;
    const { guessed, guesses } = this.survey;
    // Shards keep their order: the second one already begins without faults.
    if (shard.count > 1) return false;
    return bails || guesses.some(({ isDoubted }) => isDoubted) || (mostEpisodes === 1 && guessed.length === 0);
  }

  private reorder({ plan, seconds, isClean }: CaseOutcome, leftMs: number): void {
    if (this.share.budgetMs === undefined || this.planner.stage !== 'singles') return;
    // A failure waits for deadlines, and idle time is rare.
    const extraMs = isClean && !plan.idleMs ? 1000 * seconds - plan.timeLimitMs : undefined;
    this.planner.orderFor({ budgetMs: leftMs, extraMs });
  }

  private watch({ episode, idleMs }: Plan, event: HistoryEvent): void {
    if (event.type === 'fault' && event.phase === 'end') this.ending.noteFaultEnded();
    if (event.type === 'phase' && event.name === 'heal' && !idleMs) this.healedAt.set(episode, this.clock.now());
  }

  /** A failure waits for deadlines, and so says little about the next episode. */
  private closingMsOf({ plan, isClean }: CaseOutcome): number | undefined {
    const healedAt = this.healedAt.get(plan.episode);
    this.healedAt.delete(plan.episode);
    return healedAt !== undefined && isClean ? (this.clock.now() - healedAt) / nanosPerMs : undefined;
  }

  /** Takes in what ran before the audit was resumed. Returns the findings that still wait to be shrunk. */
  private async catchUp(journal: JournalWriter, feedback: Feedback): Promise<readonly Lead[]> {
    const { subject } = this;
    const earlier = factsOf(journal).executions.filter(({ result }) => result.name === subject.name);
    const done = earlier.filter(({ episode, end }) => episode !== undefined && end !== 'interrupted');
    const episodes = done.filter(({ role, alongside }) => role === 'episode' && alongside === undefined);
    for (const { episode } of episodes) this.finished.add(episode);
    this.planner.skip(episodes);
    const reached = entriesOfType(journal, 'functions').findLast(({ name }) => name === subject.name);
    this.functions.resume(reached?.packages ?? []);
    const leads: Lead[] = [];
    for (const execution of done) this.failoverTimes.push(execution);
    for (const execution of earlier.filter(each => !isTrial(each) && each.role !== 'skipped')) {
      const found = feedback.take(execution);
      if (!found || journal.entries.some(each => each.type === 'shrunk' && each.path === execution.path)) continue;
      const setup = setupIn(join(execution.directory ?? '', 'plan.json'), subject);
      const planned = setup && (await planReplay(subject, { workload: execution.result.workload, setup }));
      if (planned) leads.push({ ...found, execution, planned, suspects: [] });
    }
    return leads;
  }

  /** Shortened faults and storms are meant to end in the middle of a failover. */
  private withFailovers({ schedule }: Plan, episode: Episode): Plan['schedule'] {
    const { slower, base } = this.subject;
    const wantedMs = episode.isEssential ? longestLimitMs : failoverLimitMs(this.failoverTimes, slower);
    const limitMs = episode.nodes > 1 && episode.stretch >= slower ? wantedMs : 0;
    const { stormLength = 0 } = episode;
    const waiting = untilFailover(schedule.slice(0, schedule.length - stormLength), limitMs, base.faults);
    return [...waiting, ...schedule.slice(waiting.length)];
  }

  private learn(episode: Episode, directory: RunDirectory, nodes: readonly string[]): void {
    this.points.add(readPoints(directory.path));
    const coverage = readCoverage(directory.functions);
    const newFunctions = Object.keys(coverage).length > 0 ? this.functions.add(coverage) : undefined;
    this.functions.addUntraced(readUntraced(directory.functions));
    const { features } = recordedBehaviour(directory, nodes, newFunctions);
    this.planner.learn(episode, features, this.survey.discover(directory.path));
  }

  private appendPoints(journal: JournalWriter): void {
    const { name } = this.subject;
    for (const { kind } of this.survey.faults) {
      const { known, tried } = this.points.countsOf(kind) ?? this.planner.discoveries.countsOf(kind);
      if (known === 0) continue;
      const isStated = journal.entries.some(
        each =>
          each.type === 'points' &&
          each.name === name &&
          each.kind === kind &&
          each.known >= known &&
          each.tried >= tried,
      );
      if (!isStated) journal.append({ type: 'points', name, kind, known, tried });
    }
  }

  private async shrink(lead: Lead, options: AuditOptions & { readonly budgetMs: number }): Promise<void> {
    if (options.noNewRuns.aborted) return;
    this.shrinking = lead.title;
    try {
      const plan = await investigate(lead, options);
      if (!plan) return;
      this.planner.noteFinding({ workload: plan.workload, kinds: plan.schedule.map(({ kind }) => kind) });
      options.onShrunk(plan, lead.planned.plan);
    } catch (error) {
      options.onNotice(`${lead.title} could not be shrunk: ${(error as Error).message}`);
    } finally {
      this.shrinking = null;
    }
  }
}
