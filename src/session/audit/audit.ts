/**
 * The audit of one system: feeds the planner's episodes to the pool, and their outcomes back to the planner and the record.
 *
 * One episode at a time waits for the pool, so each is chosen with nearly everything that is known.
 */
import { present } from '../../base/assert.ts';
import { removeIfOwn } from '../../base/own-folder.ts';
import { Random } from '../../base/random.ts';
import { plannedKind } from '../../outcome/scope.ts';
import { isConclusive, isRoutine } from '../../outcome/verdict.ts';
import type { AuditFinding, AuditRecord } from '../../report/audit/schema.ts';
import { planSize } from '../../report/audit/words.ts';
import type { PlannedRun } from '../../run/plan.ts';
import { readPoints } from '../../runtime/points.ts';
import type { CaseOutcome } from '../cases.ts';
import type { Pool, PooledCase } from '../pool/pool.ts';
import { investigate, type Lead, type ShrunkPlan } from './investigate.ts';
import { Planner } from './planner/planner.ts';
import type { Episode } from './planner/space.ts';
import { PointCoverage } from './point-coverage.ts';
import { recordedBehaviour } from './recorded-behaviour.ts';
import { ShrinkQueue } from './shrink-queue.ts';
import { planEpisode, type Subject } from './subject.ts';
import type { Survey } from './survey/survey.ts';
import { attributedTo, tallyEpisode, tallyFindings } from './tally.ts';

export interface AuditOptions {
  readonly pool: Pick<Pool, 'run'>;
  /** For the runs that shrink a finding, which reports must not count. */
  readonly trials: Pick<Pool, 'run'>;
  readonly signal: AbortSignal;
  /** Once it is aborted, no run starts, and those under way heal and make their final reads. */
  readonly timeIsUp: AbortSignal;
  readonly leftMs: () => number;
  readonly elapsedMs: () => number;
  readonly mostEpisodes: number;
  /** Called after the record was updated. */
  readonly onOutcome: (outcome: CaseOutcome, news: readonly AuditFinding[]) => void;
  readonly onShrunk: (plan: ShrunkPlan) => void;
  readonly onNotice: (sentence: string) => void;
}

/** In a row. */
const mostFailedStarts = 3;

export class Audit {
  readonly planner: Planner;
  readonly record: AuditRecord;
  /** The title of the finding that is being shrunk. */
  shrinking: string | null = null;
  private readonly subject: Subject;
  private readonly survey: Survey;
  private readonly stop = new AbortController();
  private readonly startedSizes = new Set<number>();
  private readonly points = new PointCoverage();
  private readonly strikes = new Map<string, number>();
  private failedStarts = 0;
  private nextNumber: number;

  constructor(subject: Subject, survey: Survey, record: AuditRecord) {
    this.subject = subject;
    this.survey = survey;
    this.record = record;
    this.nextNumber = record.shard.index;
    this.planner = new Planner(survey.space, Random.fromSeed(record.seed), record.shard);
  }

  async draw(): Promise<{ readonly episode: Episode; readonly each: PooledCase } | null> {
    const episode = this.planner.next();
    if (!episode) return null;
    const { seed, shard, name } = this.record;
    const number = this.nextNumber;
    this.nextNumber += shard.count;
    const needsOverlay = episode.moves.some(({ kind }) => this.survey.overlayKinds.has(kind));
    const { plan, ...objects } = await planEpisode(this.subject, episode, {
      seed: `${seed}-${number}`,
      ...(needsOverlay && { network: 'overlay' }),
    });
    return {
      episode,
      each: { name, planned: { ...objects, plan: { ...plan, episode: number } }, expect: null, sameHistoryAs: null },
    };
  }

  async run(options: AuditOptions): Promise<void> {
    const unwanted = AbortSignal.any([options.timeIsUp, this.stop.signal]);
    // An audit with a tiny budget still finishes its first episode.
    const overtime = new AbortController();
    unwanted.addEventListener('abort', () => (this.record.episodes > 0 ? overtime.abort() : undefined));
    const running: Promise<void>[] = [];
    const queue = new ShrinkQueue<Lead>(options, (lead, budgetMs) => this.shrink(lead, { ...options, budgetMs }));
    try {
      while (!unwanted.aborted && this.nextNumber <= options.mostEpisodes) {
        const next = await this.draw();
        if (!next) break;
        const { episode, each } = next;
        await new Promise<void>(hasTurn => {
          const pooled: PooledCase = {
            ...each,
            noRetryAfter: unwanted,
            wrapUp: AbortSignal.any([overtime.signal]),
            onTurn: hasTurn,
            onRecorded: (directory, { nodes }) => {
              this.points.add(readPoints(directory.path));
              this.planner.learn(
                episode,
                recordedBehaviour(directory, nodes).features,
                this.survey.discover(directory.path),
              );
            },
          };
          const done = options.pool.run(pooled, unwanted).then(outcome => {
            const lead = outcome && this.take(outcome, each.planned, options);
            queue.add(lead ? [lead] : [], { hasBreadth: this.planner.stage !== 'singles' });
          });
          void done.catch(() => this.stop.abort()).then(hasTurn);
          running.push(done);
        });
      }
    } finally {
      await Promise.allSettled(running);
      await queue.finish();
    }
    await Promise.all(running);
  }

  /** Returns what should be shrunk. */
  private take(outcome: CaseOutcome, planned: PlannedRun, options: AuditOptions): Lead | null {
    if (this.isUnsupportedSize(outcome, options)) return null;
    const { record } = this;
    record.seconds = Math.round(options.elapsedMs() / 100) / 10;
    tallyEpisode(record, outcome);
    for (const fault of record.faults) {
      const points = this.points.countsOf(fault.kind) ?? this.planner.discoveries.countsOf(fault.kind);
      if (points.known > 0) fault.points = points;
    }
    const findings = tallyFindings(record, outcome);
    options.onOutcome(outcome, findings);
    this.noteTrouble(outcome, options);
    const [first] = findings;
    if (!first) return null;
    // The same defect often shows under several workloads.
    const isKnown = record.findings.some(
      other =>
        !findings.includes(other) &&
        other.status === first.status &&
        other.guarantee === first.guarantee &&
        other.kinds.join() === first.kinds.join(),
    );
    const { workload, kinds, status } = first;
    // A finding that does not fail the audit must not keep it from testing the other guarantees.
    if (status === 'observed' || (status === 'quarantined' && kinds.length === 0)) return null;
    this.planner.noteFinding(isKnown && kinds.length > 0 ? { kinds } : { workload, kinds });
    return status === 'violated' && !isKnown ? { planned, outcome, findings, signature: first.signature } : null;
  }

  /** A cluster size that the audit chose, and with which the system has never started, is a gap rather than an error. */
  private isUnsupportedSize({ end, plan, verdict, directory }: CaseOutcome, { onNotice }: AuditOptions): boolean {
    const nodes = plan.nodes.length;
    if (end !== 'not-started') this.startedSizes.add(nodes);
    if (this.startedSizes.has(nodes) || nodes === this.survey.space.nodeCounts[0]) return false;
    this.planner.avoid({ nodes });
    const note = `not tested with a cluster of ${nodes}, which did not start: ${verdict.reasons[0]}`;
    this.record.notes.push(note);
    onNotice(note);
    if (directory !== null) removeIfOwn(directory);
    return true;
  }

  /** Episodes without a result often wait for long deadlines, so the same choice gets only two chances. */
  private noteTrouble({ end, got, plan, name }: CaseOutcome, { onNotice }: AuditOptions): void {
    this.failedStarts = end === 'not-started' ? this.failedStarts + 1 : 0;
    if (this.failedStarts >= (this.startedSizes.size === 0 ? 1 : mostFailedStarts)) {
      onNotice(`${name} cannot be started; ending its audit`);
      this.stop.abort();
    }
    if (isConclusive(got)) return;
    const kinds = [...new Set(plan.schedule.map(({ kind }) => kind))].toSorted();
    const region = end === 'not-started' || kinds.length === 0 ? { workload: plan.workload } : { kinds };
    const key = JSON.stringify([region, isRoutine(got)]);
    const strikes = (this.strikes.get(key) ?? 0) + 1;
    this.strikes.set(key, strikes);
    const hasWorked = this.record.faults.some(({ kind, effective }) => kinds.includes(kind) && effective > 0);
    if (strikes === 2 && !hasWorked) this.planner.avoid(region);
  }

  private async shrink(lead: Lead, options: AuditOptions & { readonly budgetMs: number }): Promise<void> {
    const { trials: pool, signal, timeIsUp: budget, budgetMs } = options;
    if (budget.aborted) return;
    const finding = present(lead.findings[0]);
    this.shrinking = finding.title;
    try {
      const plan = await investigate(lead, { pool, signal, budget, budgetMs });
      if (!plan) return;
      const needed = (lead.outcome.run?.record?.scope?.faults ?? []).filter(each =>
        plan.schedule.some(fault => fault.kind === plannedKind(each)),
      );
      if (plan.schedule.length < lead.planned.plan.schedule.length) Object.assign(finding, attributedTo(needed));
      finding.rate = { failed: plan.failure.failed, runs: plan.failure.runs };
      finding.plan = { size: planSize(plan), isShrunk: true };
      this.planner.noteFinding({ workload: finding.workload, kinds: finding.kinds });
      options.onShrunk(plan);
    } catch (error) {
      options.onNotice(`${finding.title} could not be shrunk: ${(error as Error).message}`);
    } finally {
      this.shrinking = null;
    }
  }
}
