/**
 * Anomalies that take no cycle to prove. There may be millions of one kind, so only the first of each is kept.
 */
import type { Violation } from '../violations.ts';
import type { Refusal } from './inference.ts';
import type { PlainLevel } from './levels.ts';
import type { TransactionAnomaly } from './verdict.ts';

interface Kind {
  readonly level: PlainLevel;
  readonly violation: Violation;
  readonly phenomenon: string | null;
}

/** What cannot happen at any level, and then what the levels forbid. The gravest first. */
const kinds = {
  'incompatible-order': { level: 'read-uncommitted', violation: 'wrong-order', phenomenon: null },
  phantom: { level: 'read-uncommitted', violation: 'phantom', phenomenon: null },
  duplicate: { level: 'read-uncommitted', violation: 'duplicate', phenomenon: null },
  'unmatched-row': { level: 'read-uncommitted', violation: 'wrong-rows', phenomenon: null },
  'unsorted-rows': { level: 'read-uncommitted', violation: 'wrong-order', phenomenon: null },
  'own-write-missed': { level: 'read-uncommitted', violation: 'stale-read', phenomenon: null },
  'own-order': { level: 'read-uncommitted', violation: 'wrong-order', phenomenon: null },
  'future-read': { level: 'read-uncommitted', violation: 'uncommitted-read', phenomenon: null },
  'dirty-read': { level: 'read-committed', violation: 'dirty-read', phenomenon: 'G1a' },
  'intermediate-read': { level: 'read-committed', violation: 'uncommitted-read', phenomenon: 'G1b' },
  // A dirty scan may see a table and its index halfway through an update.
  'index-mismatch': { level: 'read-committed', violation: 'wrong-rows', phenomenon: null },
  'repeated-row': { level: 'read-committed', violation: 'wrong-rows', phenomenon: null },
  'lost-update': { level: 'consistent-view', violation: 'lost-update', phenomenon: 'G-single' },
} as const satisfies Readonly<Record<string, Kind>>;

export type RefusalKind = keyof typeof kinds;

export type Proven = Pick<TransactionAnomaly, 'key' | 'transactions' | 'explanation'> &
  Partial<Pick<TransactionAnomaly, 'cycle' | 'violation'>>;

export interface Refusals {
  /** `describe` is called for the first one of a kind only. */
  add(kind: RefusalKind, describe: () => Proven): void;
  /** Most severe first. */
  list(): readonly Refusal[];
}

export function createRefusals(): Refusals {
  const found = new Map<RefusalKind, Proven>();
  return {
    add(kind, describe) {
      if (!found.has(kind)) found.set(kind, describe());
    },
    list: () =>
      (Object.keys(kinds) as RefusalKind[]).flatMap(kind => {
        const proven = found.get(kind);
        if (!proven) return [];
        const { level, violation, phenomenon }: Kind = kinds[kind];
        return [{ level, anomaly: { kind, phenomenon, violation, cycle: [], ...proven } }];
      }),
  };
}
