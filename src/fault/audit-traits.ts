/**
 * What `ordeal audit` needs to know about a fault kind. A kind that declares nothing is audited with its defaults.
 */
import type { FaultFamily } from '../base/claims.ts';
import type { AwaitedState } from './awaited-state.ts';
import type { FaultKind, Parameters } from './fault.ts';

export interface FaultAuditTraits {
  /** @default derived from `holds` and `forgets` */
  readonly family?: FaultFamily;
  /** 1 for cheap faults that often reveal bugs, 3 for those that seldom do. @default 2 */
  readonly rank?: 1 | 2 | 3;
  /** Ways to inject it, the most revealing first. @default the default target and parameters */
  readonly variants?: readonly FaultVariant[];
  /** Whether it must be the only fault of its episode. @default true if it destroys data */
  readonly isExclusive?: boolean;
  /** A kind that must be injected before this one. */
  readonly after?: string;
}

export interface FaultVariant {
  readonly target?: string;
  readonly parameters?: Parameters;
  /** A typical duration, for a store that fails over within a second. @default 1500 */
  readonly forMs?: number;
  readonly when?: AwaitedState;
}

const familyByResource: Readonly<Record<FaultKind['holds'], FaultFamily>> = {
  links: 'network',
  process: 'pause',
  limits: 'resources',
  disk: 'disk',
  clock: 'clock',
  clients: 'clients',
  shards: 'maintenance',
};

export function familyOf({ audit, holds, forgets }: FaultKind): FaultFamily {
  if (audit?.family) return audit.family;
  if (forgets === 'disk') return 'data-loss';
  return forgets === 'memory' && holds !== 'disk' ? 'crash' : familyByResource[holds];
}
