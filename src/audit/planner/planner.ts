/**
 * Chooses the episodes of an audit. It is pure: the space, the seed and the feedback decide everything.
 *
 * 1. `singles`: a storm, then each workload and each fault kind once, the cheapest and most revealing first, and the scenarios.
 *    A short audit begins with one episode of each fault family; see `tour.ts`. On a user's containers, `essentials.ts` precedes them.
 * 2. `pairs`: swarms that cover untried pairs of workload, fault, cluster size, load and tuning.
 * 3. `focus`: half of the episodes vary one that showed rare behaviour; the others go on covering pairs.
 *
 * In every stage, a share of the episodes goes through the variants that earlier ones have discovered. Another share overlaps pairs of
 * faults, once the most revealing ones have been tried alone. Brief faults have a share too; see `volleys.ts`.
 * The faults that set off known bugs come later and less often; see `triggers.ts`.
 */
import { present } from '../../base/assert.ts';
import type { Random } from '../../base/random.ts';
import { sum } from '../../base/sum.ts';
import type { Purpose } from '../../journal/execution.ts';
import { pickKind, pickNodes, randomEpisode, variationOf } from './candidates.ts';
import { Coverage, overheadMs } from './coverage.ts';
import { Discoveries } from './discoveries.ts';
import { essentials } from './essentials.ts';
import { extremes } from './extremes.ts';
import { withLastRestart } from './last-restart.ts';
import { alongside } from './mixes.ts';
import { Novelty } from './novelty.ts';
import { inOrder, type Opening, type OpeningContext } from './opening.ts';
import { Overlaps } from './overlaps.ts';
import { hasFewerKinds, isAmong, type Region } from './region.ts';
import { scenariosOf } from './scenarios.ts';
import { faultSingles, workloadSingles } from './singles.ts';
import { type Episode, hasOwnFaults, type Move, type Space } from './space.ts';
import { firstStorm } from './storm.ts';
import { orderedForTime, topicsOf, withoutClosingStorm } from './tour.ts';
import { Triggers } from './triggers.ts';
import { Volleys } from './volleys.ts';

export type Stage = 'singles' | 'pairs' | 'focus';

type PlacedOpening = Opening & { readonly position: number };

const candidates = 12;
/** The second stage ends after so many episodes in a row without a new pair of workload and fault family. */
const stalePairs = 8;
const mostDraws = 50;
const longShare = 0.15;
/** After the first stage, this share of the episodes keeps away from known findings. */
const elsewhereShare = 0.5;
/** While fault families are untried, only one opening in so many may have the trigger of a known bug. */
const triggerEvery = 4;
/** This share of the swarms keeps the size and tuning of the last episode, so that its cluster grows old. */
const sameClusterShare = 0.75;
/** Of the episodes that are no openings. Those of discovered variants aim at files, and so have it more often. */
const lastRestartShares = { usual: 0.25, discovered: 0.75 };

export class Planner {
  stage: Stage = 'singles';
  /** The position of the last episode in the first stage, if it was one of its openings. */
  opening: number | undefined;
  /** Whether the last mix overloaded the host. The next one is then lighter. */
  isStarved = false;
  /** False for a system whose storms end without a result. */
  takesStorms = true;
  private space: Space;
  private readonly random: Random;
  private openings: PlacedOpening[];
  /** The openings that can still be repeated without their storm, by position. */
  private readonly repeatable: Map<number | undefined, PlacedOpening>;
  /** Of the first stage in all shards. */
  private readonly length: number;
  readonly discoveries = new Discoveries();
  readonly triggers = new Triggers();
  private readonly coverage = new Coverage();
  private readonly novelty = new Novelty();
  private readonly overlaps = new Overlaps();
  private readonly volleys = new Volleys();
  private readonly avoided: Region[] = [];
  private readonly findings = new Map<string, Region>();
  private topics = new Set<string>();
  private beforeLast: { readonly openings: readonly PlacedOpening[]; readonly topics: Set<string> } | null = null;
  private passesOverFindings = false;
  private readonly failingAnyway = new Set<string | undefined>();
  private last: Episode | null = null;
  private drawn = 0;
  private stale = 0;

  /** Shards divide the first stage among them, and draw different episodes afterwards. */
  constructor(space: Space, random: Random, { index, count } = { index: 1, count: 1 }) {
    this.space = space;
    this.random = random.fork('shard', index);
    const added = extremes(space);
    const usual = inOrder([[firstStorm(space)], workloadSingles(space), scenariosOf(space), faultSingles(space)]);
    this.length = usual.length;
    // Journals store positions, so the extremes are numbered after all others.
    this.openings = [
      ...usual.map((opening, position) => ({ ...opening, position })),
      ...added.map((opening, at) => ({ ...opening, position: usual.length + essentials.length + at })),
    ]
      .filter(({ position }) => position % count === index - 1)
      .map(opening => ({ ...opening, rank: this.rankOf(opening) }))
      .toSorted((one, other) => one.rank - other.rank);
    this.repeatable = new Map(this.openings.map(opening => [opening.position, opening]));
  }

  /** Continues after an earlier planner with the same space and seed. */
  skip(episodes: readonly Pick<Purpose, 'opening' | 'endsWithStorm'>[]): void {
    this.drawn += episodes.length;
    this.openings = this.openings.filter(({ position }) => !episodes.some(({ opening }) => opening === position));
    for (const { opening, endsWithStorm } of episodes) if (!endsWithStorm) this.repeatable.delete(opening);
  }

  /** `extraMs`: how long an episode was seen to take besides its main phase. */
  orderFor({ budgetMs, extraMs = 0 }: { readonly budgetMs: number; readonly extraMs?: number | undefined }): void {
    const context = this.contextWith(this.random.fork('estimate'));
    const time = { seen: this.topics, budgetMs, overheadMs: Math.max(overheadMs * this.space.slower, extraMs) };
    this.openings = orderedForTime(this.openings, context, time);
  }

  /** Adds openings in front of the others, whose positions stay. Returns examples of their episodes. */
  beginWithEssentials(): readonly Episode[] {
    const context = this.contextWith(this.random.fork('estimate'));
    this.openings.unshift(...essentials.map((opening, at) => ({ ...opening, position: this.length + at })));
    return essentials.flatMap(opening => opening.episode(context) ?? []);
  }

  /** Moves the first such opening to the front. */
  beginWith(wanted: 'faults' | 'no faults'): void {
    const context = this.contextWith(this.random.fork('calm'));
    const first = this.openings.find(opening => {
      const episode = opening.episode(context);
      return episode !== null && episode.moves.length > 0 === (wanted === 'faults');
    });
    if (first) this.openings = [first, ...this.openings.filter(other => other !== first)];
  }

  /** Null when nothing is left to try. */
  next(): Episode | null {
    const random = this.random.fork(this.drawn++);
    this.opening = undefined;
    this.beforeLast = { openings: [...this.openings], topics: new Set(this.topics) };
    this.passesOverFindings = this.stage !== 'singles' && random.fork('findings').chance(elsewhereShare);
    const context = this.contextWith(random);
    const detour = this.triggers.isUrgent ? this.nextDetour(context) : null;
    if (detour) return this.mixed(detour, context);
    const volley = this.last && this.volleys.next(context, this.last.nodes);
    if (volley) return this.mixed(volley, context);
    const discovered = this.drawn % (this.stage === 'singles' ? 5 : 3) === 0 ? this.discoveries.next(context) : null;
    const episode =
      discovered ??
      this.nextOverlap(context) ??
      (this.drawn % triggerEvery === 0 ? null : this.nextDetour(context)) ??
      this.nextOpening(context) ??
      this.nextVariation(random) ??
      this.nextSwarm(random);
    // Only the places of known findings are left.
    if (!episode && this.passesOverFindings && (this.findings.size > 0 || !this.triggers.isEmpty)) return this.next();
    if (!episode) return null;
    this.volleys.earn(episode, this.space);
    const share = lastRestartShares[discovered ? 'discovered' : 'usual'];
    const restarts = this.opening === undefined && random.fork('restart').chance(share);
    return this.mixed(restarts ? withLastRestart(episode, context) : episode, context);
  }

  /** Postpones the last episode, which has not begun, if it has a trigger that must now be avoided. */
  takeBack(): boolean {
    const { last, beforeLast, triggers } = this;
    if (!last || !beforeLast || !triggers.isUrgent || !triggers.areIn(last)) return false;
    const opening = beforeLast.openings.find(({ position }) => position === this.opening);
    if (opening) this.openings.unshift(opening);
    this.topics = beforeLast.topics;
    this.beforeLast = null;
    return true;
  }

  /** About how long one job needs for the rest of the first stage. */
  firstPassMs(): number {
    const context = this.contextWith(this.random.fork('estimate'));
    const episodes = this.openings.flatMap(opening => opening.episode(context) ?? []);
    return sum(episodes.map(({ timeLimitMs }) => timeLimitMs + overheadMs * this.space.slower));
  }

  /** `features` describe what the system did; see `behaviour.ts`. */
  learn(episode: Episode, features: Iterable<string>, discovered: readonly Move[] = []): void {
    this.discoveries.add(episode, discovered);
    this.novelty.add(episode, features);
  }

  /**
   * A known finding may hide a worse one, so its place is still searched, only less often. A workload that fails without faults yields
   * to others, which can tell what a fault did.
   */
  noteFinding(region: Region): void {
    if (!this.failingAnyway.has(region.workload)) this.triggers.addKinds(region.kinds ?? []);
    if (region.kinds?.length) return void this.findings.set(JSON.stringify(region), region);
    this.failingAnyway.add(region.workload);
    const { space } = this;
    const workloads = space.workloads.map(each =>
      each.name === region.workload ? { ...each, rank: Math.max(each.rank, hasOwnFaults(each, space) ? 2 : 3) } : each,
    );
    this.space = { ...space, workloads };
  }

  /** A store that does not come back from one kind of restart seldom does from another. */
  noteNoRecovery(kinds: readonly string[]): void {
    const restarts = ({ crashes = false }: Move): boolean => crashes;
    const hasRestarted = this.space.moves.some(move => restarts(move) && kinds.includes(move.kind));
    if (hasRestarted) this.triggers.add('any restart', [restarts]);
    else this.triggers.addKinds(kinds);
  }

  /** For an opening that did not pass. This shows what its own faults do, long before shrinking does. */
  repeatWithoutStorm({ opening: position, endsWithStorm }: Purpose): void {
    const opening = endsWithStorm && this.repeatable.get(position);
    this.repeatable.delete(position);
    if (opening) this.openings.unshift(withoutClosingStorm(opening));
  }

  /** Stops searching where the system cannot run. Every kind still gets its first episode. */
  avoid(region: Region): void {
    this.avoided.push(region);
    if (region.kinds?.length || (region.workload !== undefined && region.nodes !== undefined)) return;
    const { workloads, nodeCounts } = this.space;
    this.space = {
      ...this.space,
      workloads: workloads.filter(({ name }) => name !== region.workload),
      nodeCounts: nodeCounts.filter(nodes => nodes !== region.nodes),
    };
  }

  /** An opening whose faults waive guarantees waits. A short audit still takes the first of each family; see `tour.ts`. */
  private rankOf(opening: Opening): number {
    const moves = opening.episode(this.contextWith(this.random.fork('estimate')))?.moves ?? [];
    return opening.rank / Math.min(1, ...moves.map(({ refutable = 1 }) => refutable));
  }

  private contextWith(random: Random): OpeningContext {
    const found = [...this.findings.values()].filter(({ workload }) => !this.failingAnyway.has(workload));
    const troubled = [...this.avoided, ...found].filter(each => !found.some(other => hasFewerKinds(other, each)));
    return {
      space: this.space,
      random,
      // What is tried only once is not given up for a known finding.
      allows: episode => !isAmong(this.avoided, episode),
      suitsStorm: move =>
        this.takesStorms &&
        !this.triggers.areIn({ moves: [move] }) &&
        !troubled.some(({ kinds }) => kinds?.includes(move.kind)),
    };
  }

  /** A workload stays out of mixes in which it is known to fail, because a failure ends the life of the cluster. */
  private mixed(episode: Episode, { space, random }: OpeningContext): Episode {
    const regions = [...this.avoided, ...this.findings.values()];
    const allows = (each: Episode): boolean => !this.failingAnyway.has(each.workload.name) && !isAmong(regions, each);
    const options = { space, random: random.fork('mix'), isFirstPass: this.opening !== undefined, allows };
    this.last = { ...episode, alongside: alongside(episode, options), rateAlongside: this.isStarved ? 1.25 : 2 };
    this.coverage.add(this.last);
    for (const topic of topicsOf(episode, space)) this.topics.add(topic);
    return this.last;
  }

  /** An opening without a trigger. It overtakes those with one only for a result that is still missing. */
  private nextDetour(context: OpeningContext): Episode | null {
    const { triggers, topics, space } = this;
    let isBlocked = false;
    for (const opening of triggers.isEmpty ? [] : this.openings) {
      const episode = opening.episode(context);
      if (!episode) continue;
      if (triggers.areIn(episode)) isBlocked = true;
      else if (triggers.isUrgent || !isBlocked || topicsOf(episode, space).some(topic => !topics.has(topic))) {
        this.openings = this.openings.filter(other => other !== opening);
        this.opening = opening.position;
        triggers.noteDetour();
        return episode;
      }
    }
    return null;
  }

  private nextOpening(context: OpeningContext): Episode | null {
    for (let opening = this.openings.shift(); opening; opening = this.openings.shift()) {
      const episode = opening.episode(context);
      if (!episode) continue;
      this.opening = opening.position;
      return episode;
    }
    if (this.stage === 'singles') this.stage = 'pairs';
    return null;
  }

  private nextOverlap(context: OpeningContext): Episode | null {
    if (this.space.followsNemesis || (this.openings[0]?.rank ?? 2) < 2) return null;
    const episode = this.drawn % (this.stage === 'singles' ? 4 : 2) === 0 ? this.overlaps.next(context) : null;
    const { last } = this;
    if (!episode || last?.workload.group === undefined || this.stage === 'singles') return episode;
    // It is not worth a new cluster.
    return episode.nodes === last.nodes ? { ...episode, tuning: last.tuning } : null;
  }

  private nextVariation(random: Random): Episode | null {
    if (this.stage !== 'focus' || random.chance(0.5)) return null;
    const unusual = this.novelty.pick(episode => this.allows(episode), random);
    return unusual && this.best(() => variationOf(unusual, this.space, random), 3);
  }

  /**
   * The leading kind, the size and whether faults are long are drawn first. A lone kind or node would never cover as many pairs as a
   * swarm, and long faults never as many per second.
   */
  private nextSwarm(random: Random): Episode | null {
    const { space } = this;
    for (let draw = 1; draw <= mostDraws && space.workloads.length > 0; draw++) {
      const lead =
        space.moves.length === 0 || draw === mostDraws ? null : present(pickKind(space.moves, random)[0]).kind;
      const stays = this.last?.workload.group !== undefined && random.fork('cluster', draw).chance(sameClusterShare);
      const same = stays ? this.last : null;
      const nodeCounts = [same?.nodes ?? pickNodes(space, lead, random.fork('nodes', draw))];
      const isLong = random.fork('long', draw).chance(longShare);
      const episode = this.best(
        () => randomEpisode({ ...space, nodeCounts }, { lead, isLong, tuning: same?.tuning }, random),
        candidates,
      );
      if (!episode || ((lead !== null || episode.workload.needsFault) && episode.moves.length === 0)) continue;
      this.stale = this.coverage.hasNewPair(episode) ? 0 : this.stale + 1;
      if (this.stale >= stalePairs) this.stage = 'focus';
      return episode;
    }
    return null;
  }

  private best(draw: () => Episode, count: number): Episode | null {
    const allowed = Array.from({ length: count }, draw).filter(episode => this.allows(episode));
    const values = allowed.map(episode => this.coverage.valueOf(episode));
    return allowed[values.indexOf(Math.max(...values))] ?? null;
  }

  private allows(episode: Episode): boolean {
    if (this.passesOverFindings && this.triggers.areIn(episode)) return false;
    return !isAmong([...this.avoided, ...(this.passesOverFindings ? this.findings.values() : [])], episode);
  }
}
