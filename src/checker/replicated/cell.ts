/**
 * A cell is the unit in which replicated data is checked: one element of a set or list, or one key of a map. Its steps are the
 * writes and removes of it, and what reads have shown of it.
 */
import type { Key, NodeName } from '../../base/names.ts';
import type { Operation } from '../../history/operation.ts';

export interface Cell {
  readonly key: Key | null;
  /** Undefined for the key of a map. */
  readonly element: unknown;
  /** In order of completion. */
  readonly steps: Step[];
}

export interface Step {
  readonly operation: Operation;
  readonly kind: 'write' | 'remove' | 'read';
  /** What it wrote or read. A remove that names what it found has that. Empty for an absent cell. */
  readonly values: readonly ValueId[];
  readonly replica: Replica;
  /** False for a change that may have had no effect. */
  readonly isCertain: boolean;
  /** A final read begins after every acknowledged change has completed. */
  readonly isFinal: boolean;
  /** Set for the read that a redundant change implies. It says nothing about siblings. */
  readonly isImplied?: true;
}

/** The result of `valueKey`. */
export type ValueId = string | number;

/** A node between two faults that can make it forget. Compared by identity. */
export interface Replica {
  readonly node: NodeName | null;
  /** False during such a fault, when one operation says nothing about the next. */
  readonly remembers: boolean;
}

/** What a read shows of concurrent changes: any one of them, a write, a remove, or all writes. */
export type Resolution = 'any' | 'add-wins' | 'remove-wins' | 'siblings';

export const nothing: readonly never[] = [];

/** A change that returns false found nothing to do, and stores differ in whether they still record it. */
export function tookEffect({ outcome, input, output }: Operation): boolean {
  return outcome === 'ok' && (output !== false || input === false);
}

/** Adds a change, and if it was redundant, the read that this implies. */
export function addChange({ steps }: Cell, change: Step): void {
  steps.push(change);
  if (change.operation.outcome === 'ok' && !change.isCertain)
    steps.push({ ...change, kind: 'read', isCertain: true, isImplied: true });
}
