/**
 * The faults that set off a known bug. A run that meets the bug says little about anything else, and a store that does not restart is
 * never asked for its data. So these faults wait until other episodes have results. They are never given up, because a second bug may
 * need them too.
 */
import { isTrigger, type KnownBug } from '../../diagnosis/known-bug.ts';
import type { Episode, Move } from './space.ts';

/** A test for each fault that the bug needs. */
export type Trigger = readonly ((move: Move) => boolean)[];

/** After so many episodes without a result, the trigger is not what prevents one. */
const mostDetours = 3;

export class Triggers {
  private readonly byName = new Map<string, Trigger>();
  private detours = 0;

  /** Whether no episode has passed under faults, so that the next one must avoid every trigger. */
  get isUrgent(): boolean {
    return this.byName.size > 0 && this.detours < mostDetours;
  }

  get isEmpty(): boolean {
    return this.byName.size === 0;
  }

  /** A bug that needs no fault cannot be avoided. */
  add(name: string, trigger: Trigger): void {
    if (trigger.length > 0) this.byName.set(name, trigger);
  }

  addBugs(bugs: readonly KnownBug[]): void {
    for (const { trigger } of bugs.filter(({ status }) => status === 'open').flatMap(({ causes }) => causes))
      this.add(
        `known ${trigger.join()}`,
        trigger.map(word => move => isTrigger(word, move)),
      );
  }

  addKinds(kinds: readonly string[]): void {
    this.add(
      kinds.toSorted().join(),
      kinds.map(kind => move => move.kind === kind),
    );
  }

  noteDetour(): void {
    this.detours++;
  }

  notePass(): void {
    this.detours = Infinity;
  }

  areIn({ moves }: Pick<Episode, 'moves'>): boolean {
    const all = moves.flatMap(move => (move.during ? [move, move.during] : [move]));
    return [...this.byName.values()].some(trigger => trigger.every(isNeeded => all.some(isNeeded)));
  }
}
