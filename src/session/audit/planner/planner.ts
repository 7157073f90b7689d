/**
 * Chooses the episodes of an audit. It is pure: the space, the seed and the feedback decide everything.
 *
 * 1. `singles`: each workload and each fault kind once, the cheapest and most revealing first, and the scenarios.
 * 2. `pairs`: swarms that cover untried pairs of workload, fault, cluster size, load and tuning.
 * 3. `focus`: half of the episodes vary one that showed rare behaviour; the others go on covering pairs.
 *
 * In every stage, a share of the episodes goes through the variants that earlier ones have discovered. Another share overlaps pairs of
 * faults, once the most revealing ones have been tried alone.
 */
import { present } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import { pickKind, pickNodes, randomEpisode, variationOf } from './candidates.ts';
import { Coverage } from './coverage.ts';
import { Discoveries } from './discoveries.ts';
import { Novelty } from './novelty.ts';
import { inOrder, type Opening, type OpeningContext } from './opening.ts';
import { Overlaps } from './overlaps.ts';
import { scenariosOf } from './scenarios.ts';
import { faultSingles, workloadSingles } from './singles.ts';
import { type Episode, hasOwnFaults, type Move, type Space } from './space.ts';

export type Stage = 'singles' | 'pairs' | 'focus';

/** The episodes that have all of these. */
export interface Region {
  readonly workload?: string;
  readonly nodes?: number;
  readonly kinds?: readonly string[];
}

const candidates = 12;
/** The second stage ends after so many episodes in a row without a new pair of workload and fault family. */
const stalePairs = 8;
const mostDraws = 50;
const longShare = 0.15;

export class Planner {
  stage: Stage = 'singles';
  private space: Space;
  private readonly random: Random;
  private readonly openings: Opening[];
  readonly discoveries = new Discoveries();
  private readonly coverage = new Coverage();
  private readonly novelty = new Novelty();
  private readonly overlaps = new Overlaps();
  private readonly avoided: Region[] = [];
  private drawn = 0;
  private stale = 0;

  /** Shards divide the first stage among them, and draw different episodes afterwards. */
  constructor(space: Space, random: Random, { index, count } = { index: 1, count: 1 }) {
    this.space = space;
    this.random = random.fork('shard', index);
    this.openings = inOrder([workloadSingles(space), scenariosOf(space), faultSingles(space)]).filter(
      (_, at) => at % count === index - 1,
    );
  }

  /** Null when nothing is left to try. */
  next(): Episode | null {
    const random = this.random.fork(this.drawn++);
    const context = { space: this.space, random, allows: (each: Episode) => this.allows(each) };
    const discovered = this.drawn % (this.stage === 'singles' ? 5 : 3) === 0 ? this.discoveries.next(context) : null;
    const episode =
      discovered ??
      this.nextOverlap(context) ??
      this.nextOpening(context) ??
      this.nextVariation(random) ??
      this.nextSwarm(random);
    if (episode) this.coverage.add(episode);
    return episode;
  }

  /** `features` describe what the system did; see `behaviour.ts`. */
  learn(episode: Episode, features: Iterable<string>, discovered: readonly Move[] = []): void {
    this.discoveries.add(episode, discovered);
    this.novelty.add(episode, features);
  }

  /** A workload that was designed for certain faults may show other findings under them, so it stays, below the first rank. */
  noteFinding(region: Region): void {
    const { space } = this;
    const own = space.workloads.find(({ name }) => name === region.workload);
    if (!own || region.kinds?.length || !hasOwnFaults(own, space)) return this.avoid(region);
    const rank = Math.max(2, own.rank);
    this.space = { ...space, workloads: space.workloads.map(each => (each === own ? { ...own, rank } : each)) };
  }

  /** Stops searching where a finding is already known, or where the system cannot run. Every kind still gets its first episode. */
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

  private nextOpening(context: OpeningContext): Episode | null {
    for (let opening = this.openings.shift(); opening; opening = this.openings.shift()) {
      const episode = opening.episode(context);
      if (episode) return episode;
    }
    if (this.stage === 'singles') this.stage = 'pairs';
    return null;
  }

  private nextOverlap(context: OpeningContext): Episode | null {
    if (this.space.followsNemesis || (this.openings[0]?.rank ?? 2) < 2) return null;
    return this.drawn % (this.stage === 'singles' ? 4 : 2) === 0 ? this.overlaps.next(context) : null;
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
      const nodeCounts = [pickNodes(space, lead, random.fork('nodes', draw))];
      const isLong = random.fork('long', draw).chance(longShare);
      const episode = this.best(() => randomEpisode({ ...space, nodeCounts }, { lead, isLong }, random), candidates);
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
    return !this.avoided.some(
      ({ workload = episode.workload.name, nodes = episode.nodes, kinds = [] }) =>
        workload === episode.workload.name &&
        nodes === episode.nodes &&
        kinds.every(kind => episode.moves.some(move => move.kind === kind)),
    );
  }
}
