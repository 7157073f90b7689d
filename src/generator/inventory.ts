/**
 * What a store must hold after healing, key by key. It only decides which keys are read, and for how long: the checkers judge.
 */
import type { Key } from '../base/names.ts';
import type { Invocation, Outcome } from '../history/event.ts';
import type { Accounts } from './accounts.ts';

export interface Inventory extends Accounts {
  /** The keys with an acknowledged write, the oldest first. */
  keys(): readonly Key[];
}

/** For scalar values, where the writes of one key do not overlap. Every function but `read` stores its argument. */
export function registerInventory(): Inventory {
  const acknowledged = new Map<Key, unknown>();
  const uncertain = new Map<Key, readonly unknown[]>();
  return {
    take({ f, key, value }: Invocation, outcome: Outcome): void {
      if (f === 'read' || key === null) return;
      if (outcome === 'ok') acknowledged.set(key, value ?? null);
      if (outcome === 'info') uncertain.set(key, [...(uncertain.get(key) ?? []), value ?? null]);
    },
    keys: () => [...acknowledged.keys()],
    areShownBy: (answer, key = null) =>
      key === null ||
      !acknowledged.has(key) ||
      acknowledged.get(key) === answer ||
      (uncertain.get(key)?.includes(answer) ?? false),
  };
}
