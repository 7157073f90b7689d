/** etcd's keys at one revision. Changes can be undone. */
import type {
  EtcdEvent,
  EtcdRange,
  EtcdRequest,
  EtcdResponse,
  EtcdResult,
  EtcdRow,
  EtcdStep,
} from '../../history/etcd.ts';

interface Entry {
  readonly row: EtcdRow;
  readonly lease: string | undefined;
}

export interface Change extends EtcdEvent {
  readonly before: Entry | undefined;
  readonly lease: string | undefined;
}

export interface Effect {
  readonly response: EtcdResponse;
  readonly changes: readonly Change[];
}

export class Store {
  private readonly entries = new Map<string, Entry>();

  /** Runs a range, a transaction or the revocation of a lease. Its changes get this revision. */
  execute({ compare = [], steps = [], otherwise = [], lease }: EtcdRequest, revision: number): Effect {
    const changes: Change[] = [];
    if (lease !== undefined) {
      for (const [key, entry] of this.entries) if (entry.lease === lease) this.step({ delete: key }, revision, changes);
      return { response: {}, changes };
    }
    const holds = compare.every(
      ([key, target, expected]) => (this.entries.get(key)?.row[target === 'mod' ? 2 : 3] ?? 0) === expected,
    );
    const results = (holds ? steps : otherwise).map(step => this.step(step, revision, changes));
    return { response: { compareFailed: !holds, results }, changes };
  }

  undo(changes: readonly Change[]): void {
    for (const { key, before } of changes.toReversed()) {
      if (before) this.entries.set(key, before);
      else this.entries.delete(key);
    }
  }

  private step(step: EtcdStep, revision: number, changes: Change[]): EtcdResult {
    if ('get' in step) return this.range(step);
    const key = 'put' in step ? step.put : step.delete;
    const before = this.entries.get(key);
    if ('put' in step) {
      const { value, lease } = step;
      this.entries.set(key, { row: [key, value, revision, (before?.row[3] ?? 0) + 1], lease });
      changes.push({ revision, key, value, before, lease });
      return {};
    }
    if (!this.entries.delete(key)) return {};
    changes.push({ revision, key, value: null, before, lease: undefined });
    return { count: 1 };
  }

  private range({ get, end, limit, keysOnly }: EtcdRange): EtcdResult {
    // A range that ends at a zero byte has no upper bound.
    const keys =
      end === undefined ? [get] : [...this.entries.keys()].filter(key => key >= get && (key < end || end === '\0'));
    const found = keys.toSorted().flatMap(key => this.entries.get(key) ?? []);
    const rows = found.slice(0, limit).map(({ row }): EtcdRow => (keysOnly ? [row[0], '', row[2], row[3]] : row));
    return { rows, count: found.length };
  }
}

export function isSameRow(recorded: EtcdRow | undefined, expected: EtcdRow | undefined): boolean {
  return recorded?.every((cell, at) => cell === expected?.[at] || (at === 3 && cell === 0)) ?? false;
}
