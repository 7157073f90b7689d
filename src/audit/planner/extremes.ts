/**
 * The episodes of a plain stress loop, each alone and unthrottled: one hot key, sustained overwriting and deleting, and a growing store
 * that crashes again and again. Random shapes reach these too seldom, and any other traffic can hide their bugs.
 */
import { present } from '../../base/assert.ts';
import { type ShapeName, shapePresets } from '../../base/key-shape.ts';
import { crashPoint } from '../../fault/kinds/crash-point.ts';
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

export function extremes({ workloads, loads }: Space): readonly Opening[] {
  if (!workloads.some(({ shapes }) => shapes) || !loads.includes('saturated')) return [];
  return [extreme('hot-key', hotKey), extreme('grow', grow), extreme('overwrite', overwrite)];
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

/** It ends with a restart, because the files that the store has rewritten may be read only then. */
function overwrite(usual: Setup, { space, random }: OpeningContext): Episode {
  const setup = { ...usual, tuning: boldestTuning(space) };
  const calm = { ...setup, moves: [], schedule: [], timeLimitMs: overwriteMs };
  const restart = space.moves.find(move => restartsAll(move) && canMix(move) && fits(move, setup));
  if (!restart) return calm;
  return { ...layOut(setup, [restart], { space, random, atOnce: 1, continues: calm }), stormLength: 0 };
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
