/**
 * Long episodes of the rounds in `fault/rounds`, with a few workloads that keep different evidence: busy keys, keys that are written once,
 * and old keys that are deleted. One cluster, one healing and one reading back serve dozens of changes of leader.
 */
import { present } from '../../base/assert.ts';
import type { Random } from '../../base/random.ts';
import type { LeaderCount } from '../../base/stakes.ts';
import { scaled } from '../../fault/fault.ts';
import { leaderlessRounds, procedureRound, type RoundName, usualRounds } from '../../fault/rounds/rounds.ts';
import { dealer, scheduleRounds } from '../../fault/rounds/schedule.ts';
import type { Step } from '../../fault/rounds/script.ts';
import { randomTuning, usualSetup } from './candidates.ts';
import { generalRank } from './choices.ts';
import { peersOf } from './mixes.ts';
import type { Context, Source } from './source.ts';
import {
  canMix,
  type Episode,
  fits,
  type Move,
  type PlannedRound,
  type Setup,
  type Space,
  type WorkloadChoice,
} from './space.ts';

/** The episodes grow, so that the first result comes early. The first has room for duels, since a hang is slow to prove. */
const firstMs = 30_000;
const tailMs = 700;
/** Further workloads take turns alongside. Each has its clients, its final reads and its checks. */
const guests = 2;
/** Without one leader, the next write is no sign that the store has noticed a cut. This outlasts a quick failure detector. */
const leastCutMs = 2_000;
/** The first round hits every node in turn, and so shows whether the store has a hidden leader. */
const allRounds = usualRounds.toSpliced(1, 0, ...leaderlessRounds);

export class Elections implements Source {
  /** The decks last for the whole audit, so that short episodes together have every round. */
  private readonly deal: ReturnType<typeof dealer>;
  private readonly dealLeaderless: ReturnType<typeof dealer>;
  private readonly longestMs: number;
  /** Its rounds, unless the user names others. Procedures have a source of their own. */
  private readonly usual: readonly RoundName[];
  private turn = 0;
  private hasOneLeader = true;
  /** The rounds that earlier episodes did not reach. They come first. */
  private readonly postponed: RoundName[] = [];

  constructor(random: Random, longestMs = 90_000, usual = usualRounds) {
    this.usual = usual;
    // A slow store may get only one episode, so chance must not decide which rounds that has.
    this.deal = dealer(random, usualRounds.length);
    this.dealLeaderless = dealer(random.fork('leaderless'), Infinity);
    this.longestMs = longestMs;
  }

  next(context: Context): Episode | null {
    const { space, random, allows, omits } = context;
    const setup = this.setupFor(context);
    const nodes = setup && space.replicas?.[setup.nodes];
    const { hasOneLeader } = this;
    const { names: asked = hasOneLeader ? this.usual : allRounds, ...aim } = space.rounds ?? {};
    const wanted = asked.filter(name => (name === procedureRound) === this.usual.includes(procedureRound));
    const names = wanted.filter(name => !omits(name) && (name !== 'catch-up' || space.loads.includes('saturated')));
    if (!setup || !nodes || nodes.length < 2 || names.length === 0) return null;

    // Delays may need another network, and so another cluster than that of the survey.
    const hasDelays = (this.turn % 3 !== 0 || wanted.includes('slow-down')) && !omits('delays');
    const moveFor = (step: Step): Move | undefined =>
      step.kind === 'delay' && !hasDelays ? undefined : moveLike(step, setup, space);
    // A store with a hidden leader skips the added rounds' time, and must get as many of the others.
    const room = asked === allRounds && this.turn === 0 ? 2 : 1;
    const lengthMs = room * Math.min(this.longestMs, firstMs * space.slower * 2 ** this.turn);
    const slowly = (timeMs: number): number => Math.round(timeMs * space.slower);
    const rounds: PlannedRound[] = [];
    const drafts = scheduleRounds({
      names,
      nodes,
      random,
      deal: hasOneLeader ? this.deal : this.dealLeaderless,
      procedures: space.moves.flatMap(({ kind, aim: { target, parameters }, procedure, isBuiltIn }) =>
        procedure && isBuiltIn !== undefined ? { kind, target, parameters, procedure } : [],
      ),
      mayOverrun: true,
      leastCutMs: hasOneLeader || omits('long-cuts') ? undefined : leastCutMs,
      nextRound: () => this.postponed.shift(),
      onRound: (name, afterMs) => rounds.push({ name, afterMs: slowly(afterMs) }),
      allows: step => moveFor(step) !== undefined,
      overlap: space.spacing.atOnce > 1,
      timeLimitMs: lengthMs / space.slower,
    });
    if (drafts.every(({ kind, endsOn }) => kind === 'delay' && !endsOn?.leastMs)) return null;
    const moves = drafts.map(draft => present(moveFor(draft)));
    const endMs = Math.max(...drafts.map(draft => draft.endMs));
    // A cluster keeps working under a mild fault, such as duplicated messages, so that one can last throughout.
    const mild =
      this.turn % 3 === 2 ? space.moves.filter(move => move.isMild && canMix(move) && fits(move, setup)) : [];
    const background = space.spacing.atOnce > 1 ? random.fork('mild').shuffle(mild).slice(0, 1) : [];
    const throughout = background.map(move => ({ beginMs: 0, endMs, kind: move.kind, ...move.aim }));
    const all = [...drafts.map(draft => ({ ...draft, ...aim })), ...throughout];
    const episode: Episode = {
      ...setup,
      schedule: all.map((draft, at) => scaled({ id: at + 1, ...draft }, slowly)),
      moves: [...moves, ...background],
      timeLimitMs: slowly(endMs + tailMs),
      alongside: witnesses(setup.workload, space, random),
      rounds,
    };
    this.turn++;
    return allows(episode) ? episode : null;
  }

  /** The latest observation counts. */
  noteLeaders(leaders: LeaderCount | undefined): void {
    if (leaders) this.hasOneLeader = leaders === 'one';
  }

  /** An episode ends early if the store hangs or fails. A bug in one round must not keep the later ones from ever running. */
  noteEnd({ rounds = [], schedule }: Episode, begun: ReadonlySet<number>): void {
    const reachedMs = Math.max(...schedule.filter(({ id }) => begun.has(id)).map(({ beginMs }) => beginMs));
    const missed = rounds.filter(({ name, afterMs }) => afterMs >= reachedMs && name !== procedureRound);
    this.postponed.unshift(...missed.map(({ name }) => name));
  }

  /** In the smallest cluster that has a majority, one node's mistake is least likely to be outvoted. Some mistakes need five nodes. */
  private setupFor({ space, random }: Context): Setup | null {
    const { turn } = this;
    const general = space.workloads
      .filter(({ needsFault }) => !needsFault)
      .toSorted((one, other) => generalRank(one) - generalRank(other) || Number(isKeyed(other)) - Number(isKeyed(one)));
    const [best] = general;
    if (!best) return null;
    // The workloads that can never join the best one need episodes of their own.
    const others = general.filter(
      each => each !== best && (each.rank === 1 || each.group !== best.group || !each.group),
    );
    const workload = turn % 3 === 2 && others.length > 0 ? this.deal('workload', others) : best;
    const usual = usualSetup(space, workload);
    const wanted = turn === 0 ? usual.nodes : turn % 4 === 2 ? 5 : 3;
    return {
      ...usual,
      nodes: space.nodeCounts.includes(wanted) ? wanted : usual.nodes,
      load: space.loads.length > 1 ? 'crowded' : 'usual',
      tuning: turn === 0 ? {} : randomTuning(space, random.fork('tuning')),
    };
  }
}

/** A variant that shows that the step is selected, available and claimed. The faults of other nemeses stand only for themselves. */
function moveLike({ kind, parameters, target }: Step, setup: Setup, { moves, rounds }: Space): Move | undefined {
  const own = moves.filter(move => move.kind === kind && (move.isBuiltIn || move.procedure || rounds) && !move.when);
  const like = own.find(move => move.aim.parameters['shape'] === parameters['shape'] && fits(move, setup));
  // The round keeps apart the procedures that are not safe together.
  const mixes = (move: Move): boolean => (move.procedure ? !move.isExcepted : canMix(move));
  return like && own.every(mixes) ? { ...like, aim: { target, parameters } } : undefined;
}

function witnesses(workload: WorkloadChoice, space: Space, random: Random): readonly WorkloadChoice[] {
  const peers = peersOf(workload, space);
  const keeping = peers.filter(({ keepsEveryWrite }) => keepsEveryWrite);
  const fixed = [
    keeping.find(each => isKeyed(each) && !each.deletes) ?? keeping[0],
    peers.find(({ shapes }) => shapes),
  ].filter(each => each !== undefined);
  const others = random.fork('guests').shuffle(peers.filter(each => !fixed.includes(each)));
  return [...new Set([...fixed, ...others.slice(0, guests)])];
}

function isKeyed({ keyCounts }: WorkloadChoice): boolean {
  return keyCounts.length > 1;
}
