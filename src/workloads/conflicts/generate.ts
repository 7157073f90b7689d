/**
 * The nodes walk through the same list of steps, each of which reads a key and then changes it. A step is either for all nodes, which
 * makes a conflict whichever way they are partitioned, or only for the first to arrive, so that its change has no rival.
 *
 * Every other step begins a new key, and the rest return to a recent one. Keys thus retire steadily, and later writes cannot hide
 * what a fault did to them. A node that falls behind skips steps, so it delays nobody.
 */
import type { NodeName } from '../../base/names.ts';
import type { Random } from '../../base/random.ts';
import { folded } from '../../generator/folded.ts';
import type { Generator } from '../../generator/generator.ts';
import { noted } from '../../generator/step.ts';
import type { Invocation } from '../../history/event.ts';

interface Walk {
  /** The first step that no node has taken. */
  readonly front: number;
  readonly nextSteps: ReadonlyMap<NodeName | null, number>;
  /** By thread, the key that it has read and is about to change. */
  readonly visits: readonly (Visit | null)[];
}

interface Visit {
  readonly key: number;
  /** Some stores reject the deletion of a missing key. */
  readonly exists: boolean;
}

const sharedShare = 0.7;
const deleteShare = 0.4;
const mostStepsBehind = 8;
const recentKeys = 40;
const keysUntilChange = 6;

export function conflictingChanges(
  random: Random,
  { canDelete }: { readonly canDelete: boolean },
): Generator<Invocation> {
  return folded<Walk, Invocation>({
    initial: { front: 0, nextSteps: new Map(), visits: [] },
    next(walk, index, { thread, node }) {
      const visit = walk.visits[thread];
      if (visit) {
        const draw = random.fork('change', index);
        // Values are unique but not increasing, or a store that keeps the greatest would pass.
        const value =
          canDelete && visit.exists && draw.chance(deleteShare)
            ? { f: 'delete', key: visit.key, value: null }
            : { f: 'write', key: visit.key, value: draw.chance(0.5) ? 2 * index : 999_999 - 2 * index };
        return { value, state: withVisit(walk, thread, null) };
      }
      let step = Math.max(walk.nextSteps.get(node) ?? 0, walk.front - mostStepsBehind);
      while (step < walk.front && !isShared(random, step)) step++;
      const key = keyOf(random, step);
      const moved = {
        ...walk,
        front: Math.max(walk.front, step + 1),
        nextSteps: new Map(walk.nextSteps).set(node, step + 1),
      };
      return { value: { f: 'read', key, value: null }, state: withVisit(moved, thread, { key, exists: false }) };
    },
    after(walk, { completion: { type, value = null }, thread }) {
      const visit = walk.visits[thread];
      return visit && type === 'ok' && value !== null ? withVisit(walk, thread, { ...visit, exists: true }) : walk;
    },
  });
}

/** Odd keys are never shared, because an open conflict excuses the loss of later writes. */
function isShared(random: Random, step: number): boolean {
  return keyOf(random, step) % 2 === 0 && random.fork('shared', step).chance(sharedShare);
}

/** The keys 1, 5, 9 and so on get exactly one further change, so that no third one can hide its loss. */
function keyOf(random: Random, step: number): number {
  const newest = Math.floor(step / 2);
  if (step % 2 === 0) return newest;
  const isChangedOnce = (key: number): boolean => key % 4 === 1;
  if (isChangedOnce(newest - keysUntilChange)) return newest - keysUntilChange;
  const key = random.fork('key', step).integer(Math.max(0, newest - recentKeys), newest);
  return isChangedOnce(key) ? key - 1 : key;
}

function withVisit(walk: Walk, thread: number, visit: Visit | null): Walk {
  return { ...walk, visits: noted(walk.visits, thread, visit, null) };
}
