/**
 * The episodes of a plain stress loop, each alone and unthrottled: one hot key, sustained overwriting and deleting, and a growing store
 * that crashes again and again or whose disk fails. Random shapes reach these too seldom, and any other traffic can hide their bugs.
 */
import { present } from '../../base/assert.ts';
import { type ShapeName, shapePresets } from '../../base/key-shape.ts';
import { crashPoint } from '../../fault/kinds/crash-point.ts';
import { diskFull } from '../../fault/kinds/disk-full.ts';
import { ioError } from '../../fault/kinds/io-error.ts';
import { maintenance } from '../../fault/kinds/maintenance.ts';
import { terminate } from '../../fault/kinds/process.ts';
import { pointFilter } from '../../fault/points/choice.ts';
import { usualSetup } from './candidates.ts';
import { restartsAll } from './last-restart.ts';
import { layOut } from './layout.ts';
import { boldestTuning, type Opening, type OpeningContext } from './opening.ts';
import { fitted } from './shapes.ts';
import { canMix, type Episode, fits, type Move, type Setup, type Space } from './space.ts';

/** After the most revealing faults, and before the others. */
const rank = 1.2;
const hotMs = 4_000;
const overwriteMs = 10_000;
const crashes = 12;
const recoveryMs = 2_000;

export function extremes({ workloads, loads }: Space): readonly Opening[] {
  if (!workloads.some(({ shapes }) => shapes) || !loads.includes('saturated')) return [];
  return [
    extreme('hot-key', hotKey),
    extreme('grow', grow),
    extreme('overwrite', overwrite),
    extreme('grow', failingDisk),
  ];
}

function extreme(name: ShapeName, plan: (setup: Setup, context: OpeningContext) => Episode | null): Opening {
  return {
    rank,
    episode(context) {
      const { space, allows } = context;
      const workload = space.workloads.find(({ shapes }) => shapes);
      if (!workload) return null;
      const shape = fitted(shapePresets[name], workload);
      const episode = plan({ ...usualSetup(space, workload), load: 'saturated', shape }, context);
      return episode && allows(episode) ? { ...episode, isAlone: true, extreme: name } : null;
    },
  };
}

function hotKey(setup: Setup): Episode {
  return { ...setup, moves: [], schedule: [], timeLimitMs: hotMs };
}

/**
 * Ends with maintenance under load, a clean restart and a crash. Compacted files may be read only after a restart, and the two kinds of
 * restart recover from different files.
 */
function overwrite(usual: Setup, context: OpeningContext): Episode {
  const { space, random } = context;
  const setup = { ...usual, tuning: boldestTuning(space) };
  const calm = { ...setup, moves: [], schedule: [], timeLimitMs: overwriteMs };
  const possible = mixableMoves(setup, context);
  const moves = [
    possible.find(({ kind }) => kind === maintenance.name),
    possible.find(({ kind, aim }) => kind === terminate.name && aim.target === 'all'),
    possible.find(restartsAll),
  ].filter(move => move !== undefined);
  if (moves.length === 0) return calm;
  return { ...layOut(setup, moves, { space, random, atOnce: 1, keepsAll: true, continues: calm }), stormLength: 0 };
}

/** On the smallest cluster, which restarts soonest and has no replica to hide a loss. Kills stand in where there are no crash points. */
function grow(usual: Setup, { space, random }: OpeningContext): Episode | null {
  const setup = { ...usual, nodes: Math.min(...space.nodeCounts), stretch: present(space.stretches[0]) / 2 };
  const possible = space.moves.filter(move => fits(move, setup) && !move.isExclusive);
  const crash = possible.find(isCrashAtWrite) ?? possible.find(restartsAll);
  if (!crash) return null;
  const moves = Array.from({ length: Math.ceil(crashes / space.slower) }, () => crash);
  return layOut(setup, moves, { space, random, atOnce: 1, keepsAll: true, hasNoRests: true, suddenShare: 0.5 });
}

function isCrashAtWrite({ kind, aim }: Move): boolean {
  return kind === crashPoint.name && aim.parameters?.['call'] === 'write';
}

/**
 * A full disk can leave a partial write in a log, which only a restart reads. A further recovery then gets a write error, to check that
 * the store can still start after a failed one.
 */
function failingDisk(usual: Setup, context: OpeningContext): Episode | null {
  const { space, random } = context;
  const setup = { ...usual, nodes: Math.min(...space.nodeCounts) };
  const possible = mixableMoves(setup, context);
  const fill = possible.find(({ kind }) => kind === diskFull.name);
  const error = possible.find(isErrorAnywhere);
  const restart = possible.find(restartsAll);
  // The failed recovery begins with a kill, which the selection of faults and the claims must allow.
  if (!restart || space.followsNemesis) return null;
  const moves = [...(fill ? [fill, restart] : []), ...(error ? [duringRecovery(error)] : [])];
  return moves.length > 0 ? layOut(setup, moves, { space, random, atOnce: 1, keepsAll: true }) : null;
}

/** An error that the user has aimed at a point stays there. */
function isErrorAnywhere({ kind, aim: { parameters } }: Move): boolean {
  return kind === ioError.name && Object.keys(pointFilter.shape).every(name => parameters[name] === undefined);
}

function duringRecovery(move: Move): Move {
  const parameters = { ...move.aim.parameters, call: 'write', phase: 'recovery' };
  return { ...move, aim: { ...move.aim, parameters }, forMs: { low: recoveryMs, high: recoveryMs } };
}

/** One fault with which the system cannot run must not cost the whole episode. */
function mixableMoves(setup: Setup, { space, allows }: OpeningContext): readonly Move[] {
  return space.moves.filter(
    move => canMix(move) && fits(move, setup) && allows({ ...setup, moves: [move], schedule: [], timeLimitMs: 0 }),
  );
}
