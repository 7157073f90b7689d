/**
 * The search of one system: gives the planner's episodes to the episode loop, and tells the planner what the journal has gained. It
 * keeps no results; they are derived from the journal.
 *
 * One episode at a time waits for the pool, so each is chosen with nearly everything that is known.
 */
import { join } from 'node:path';
import { present } from '../base/assert.ts';
import { Random } from '../base/random.ts';
import { withPlan } from '../config/plan/plan-run.ts';
import { type FailoverTimes, failoverLimitMs, untilFailover } from '../fault/until-failover.ts';
import { factsOf } from '../journal/journal.ts';
import type { EntryOf } from '../journal/schema.ts';
import type { Plan } from '../run/plan.ts';
import type { RunDirectory } from '../run/run-directory.ts';
import { readPoints } from '../runtime/points.ts';
import { type CaseOutcome, suspectsOf } from '../orchestrator/case.ts';
import type { Shard } from '../orchestrator/episodes/draw.ts';
import { type EpisodeSource, type EpisodesOptions, runEpisodes } from '../orchestrator/episodes/episodes.ts';
import type { JournalWriter } from '../orchestrator/journal/writer.ts';
import type { FailingPlan } from '../orchestrator/keep-plan.ts';
import { everyOutcome } from '../orchestrator/mix/outcomes.ts';
import type { PooledCase } from '../orchestrator/pool/pooled-case.ts';
import { DataAndLoadSampler } from './data-and-load.ts';
import { Feedback } from './feedback.ts';
import { investigate, type Lead } from './investigate.ts';
import { Planner } from './planner/planner.ts';
import type { Episode } from './planner/space.ts';
import { PointCoverage } from './point-coverage.ts';
import { type ProbeOptions, probe } from './probe.ts';
import { recordedBehaviour } from './recorded-behaviour.ts';
import { planReplay, replayBaseline, setupIn } from './replay.ts';
import { ShrinkQueue } from './shrink-queue.ts';
import { planEpisode, type Subject } from './subject.ts';
import type { Survey } from './survey/survey.ts';

export interface AuditOptions extends Pick<EpisodesOptions, 'pool' | 'onGivenUp'>, Pick<ProbeOptions, 'onDoubt'> {
  /** That to which the pool appends. */
  readonly journal: JournalWriter;
  readonly signal: AbortSignal;
  /** Once it is aborted, no run starts, and those under way heal and make their final reads. */
  readonly timeIsUp: AbortSignal;
  readonly leftMs: () => number;
  readonly onOutcome: (outcome: CaseOutcome) => void;
  readonly onShrunk: (plan: FailingPlan, original: Plan) => void;
  readonly onNotice: (sentence: string) => void;
}

export interface Share {
  readonly seed: string;
  readonly shard: Shard;
  /** Of all shards together. */
  readonly mostEpisodes: number;
  /** Whether the first failure ends the audit. */
  readonly bails?: boolean;
}

export class Audit implements EpisodeSource {
  readonly names: readonly [string];
  readonly ahead = 1;
  readonly planner: Planner;
  survey: Survey;
  /** The title of the finding that is being shrunk. */
  shrinking: string | null = null;
  private readonly subject: Subject;
  private readonly share: Share;
  private readonly data: DataAndLoadSampler;
  private readonly points = new PointCoverage();
  private readonly overtime = new AbortController();
  private readonly finished = new Set<number | undefined>();
  private readonly failoverTimes: FailoverTimes[] = [];
  private number: number;

  constructor(subject: Subject, survey: Survey, share: Share) {
    this.names = [subject.name];
    this.subject = subject;
    this.survey = survey;
    this.share = share;
    this.data = new DataAndLoadSampler(subject);
    this.number = share.shard.index - share.shard.count;
    this.planner = new Planner(survey.space, Random.fromSeed(share.seed), share.shard);
    // If the first episode can be the last, a storm would be blamed for a bug that needs no fault.
    // Shards keep their order: the second one already begins without faults.
    if (share.shard.count === 1 && (share.bails || share.mostEpisodes === 1)) this.planner.beginWithoutFaults();
  }

  next(): Promise<PooledCase | null> {
    return this.plan(() => this.planner.next());
  }

  private async plan(choose: () => Episode | null): Promise<PooledCase | null> {
    const { subject, survey, share, overtime } = this;
    do this.number += share.shard.count;
    while (this.finished.has(this.number));
    const { number } = this;
    const episode = number <= share.mostEpisodes && choose();
    if (!episode) {
      this.number -= share.shard.count;
      return null;
    }
    const needsOverlay = episode.moves.some(({ kind }) => survey.overlayKinds.has(kind));
    const { plan, ...objects } = await planEpisode(subject, this.withFailovers(episode), {
      seed: `${share.seed}-${number}`,
      ...(needsOverlay && { network: 'overlay' }),
    });
    return {
      ...{
        name: subject.name,
        planned: { ...objects, plan: { ...this.data.addTo(plan), episode: number } },
        expect: null,
        sameHistoryAs: null,
      },
      purpose: {
        role: 'episode',
        opening: this.planner.opening,
        ...(episode.stormLength ? { endsWithStorm: true } : {}),
        isOptionalSize: episode.nodes !== survey.space.nodeCounts[0],
      },
      noRetryAfter: overtime.signal,
      wrapUp: AbortSignal.any([overtime.signal]),
      onRecorded: directory => this.learn(episode, directory, plan.nodes),
    };
  }

  async run(options: AuditOptions): Promise<void> {
    const { journal, timeIsUp, leftMs } = options;
    const feedback = new Feedback(this.planner, options.onNotice);
    const queue = new ShrinkQueue<Lead>({ leftMs, elapsedMs: () => journal.spentMs() }, (lead, budgetMs) =>
      this.shrink(lead, { ...options, budgetMs }),
    );
    queue.add(await this.catchUp(journal, feedback), { hasBreadth: false });
    // An audit with a tiny budget still finishes its first episode.
    timeIsUp.addEventListener('abort', () => (this.finished.size > 0 ? this.overtime.abort() : undefined));
    const onOutcome = (outcome: CaseOutcome, episode: PooledCase): void => {
      const planned = withPlan(episode.planned, outcome.plan);
      const path = outcome.directory && journal.pathOf(outcome.directory);
      const execution = present(
        journal.entries.findLast((each): each is EntryOf<'run'> => each.type === 'run' && each.path === path),
      );
      this.finished.add(execution.episode);
      if (outcome.alongside === undefined) this.appendPoints(journal);
      else this.planner.isStarved = outcome.run?.facts.starved !== undefined;
      options.onOutcome(outcome);
      this.failoverTimes.push(execution);
      const found = feedback.take(execution);
      const leads = found ? [{ ...found, execution, planned, suspects: suspectsOf(outcome, found.signature) }] : [];
      queue.add(leads, { hasBreadth: this.planner.stage !== 'singles' });
    };
    try {
      await this.probeGuesses(feedback, { ...options, onOutcome });
      await replayBaseline(this.subject, this.survey, { ...options, onOutcome });
      await runEpisodes(this, { ...options, onOutcome });
    } finally {
      await queue.finish();
    }
  }

  /** Meanwhile, the workloads that are certain meet their first faults. */
  private async probeGuesses(
    feedback: Feedback,
    options: Omit<AuditOptions, 'onOutcome'> & EpisodesOptions,
  ): Promise<void> {
    const { probes, workloads } = this.survey;
    if (probes.length === 0) return;
    const [{ journal, pool, timeIsUp }, [name]] = [options, this.names];
    const certain = workloads.map(each => each.name).filter(each => probes.every(({ plan }) => plan.workload !== each));
    const first = this.finished.size === 0 && (await this.plan(() => this.planner.firstWith(certain)));
    const since = journal.entries.length;
    const [, ...reasons] = await Promise.all([
      first &&
        pool
          .run(first, timeIsUp)
          .then(outcome => outcome && everyOutcome(outcome).map(own => options.onOutcome(own, first))),
      ...probes.map(planned => probe(planned, { ...options, name, signal: timeIsUp })),
    ]);
    const whyNot = new Map(probes.map(({ plan }, at) => [plan.workload, reasons[at]]));
    for (const [workload, probed] of whyNot) if (probed?.unavailable !== null) this.planner.avoid({ workload });
    for (const entry of journal.entries.slice(since))
      if (entry.type === 'run' && entry.role === 'probe' && entry.result.name === name) feedback.take(entry);
    const probed = workloads.map(each => ({
      ...each,
      unavailable: whyNot.get(each.name)?.unavailable ?? each.unavailable,
    }));
    this.survey = { ...this.survey, probes: [], workloads: probed };
    journal.append({ ...present(factsOf(journal).audits.find(each => each.name === name)), workloads: probed });
  }

  /** Takes in the probes, and what ran before the audit was resumed. Returns the findings that still wait to be shrunk. */
  private async catchUp(journal: JournalWriter, feedback: Feedback): Promise<readonly Lead[]> {
    const { subject } = this;
    const earlier = factsOf(journal).executions.filter(({ result }) => result.name === subject.name);
    const done = earlier.filter(({ episode, end }) => episode !== undefined && end !== 'interrupted');
    const episodes = done.filter(({ role, alongside }) => role === 'episode' && alongside === undefined);
    for (const { episode } of episodes) this.finished.add(episode);
    this.planner.skip(episodes);
    const leads: Lead[] = [];
    for (const execution of done) this.failoverTimes.push(execution);
    for (const execution of earlier.filter(({ role }) => role !== 'shrink' && role !== 'skipped')) {
      const found = feedback.take(execution);
      if (!found || journal.entries.some(each => each.type === 'shrunk' && each.path === execution.path)) continue;
      const setup = setupIn(join(execution.directory ?? '', 'plan.json'), subject);
      const planned = setup && (await planReplay(subject, { workload: execution.result.workload, setup }));
      if (planned) leads.push({ ...found, execution, planned, suspects: [] });
    }
    return leads;
  }

  /** Shortened faults and storms are meant to end in the middle of a failover. */
  private withFailovers(episode: Episode): Episode {
    const { slower, base } = this.subject;
    const limitMs = episode.nodes > 1 && episode.stretch >= slower ? failoverLimitMs(this.failoverTimes, slower) : 0;
    const { schedule, stormLength = 0 } = episode;
    const waiting = untilFailover(schedule.slice(0, schedule.length - stormLength), limitMs, base.faults);
    return { ...episode, schedule: [...waiting, ...schedule.slice(waiting.length)] };
  }

  private learn(episode: Episode, directory: RunDirectory, nodes: readonly string[]): void {
    this.points.add(readPoints(directory.path));
    this.planner.learn(episode, recordedBehaviour(directory, nodes).features, this.survey.discover(directory.path));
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
    if (options.timeIsUp.aborted) return;
    this.shrinking = lead.title;
    try {
      const plan = await investigate(lead, { ...options, budget: options.timeIsUp });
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
