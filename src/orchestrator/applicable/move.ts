/** A fault with everything decided but its time. */
import type { FaultVariant, ScheduledFault } from '../../fault/fault.ts';
import type { FaultStep } from '../../fault/schedule.ts';
import type { NamedFault } from '../../verdict/scope.ts';

/** One way to inject a fault kind. */
export interface Move
  extends NamedFault,
    Pick<FaultStep, 'forMs' | 'when'>,
    Pick<FaultVariant, 'tries' | 'comesInVolleys' | 'load'> {
  readonly aim: Omit<ScheduledFault, 'id' | 'beginMs' | 'endMs' | 'kind' | 'when'>;
  readonly rank: number;
  /** The cluster sizes and workloads with which it is possible. @default all */
  readonly nodeCounts?: readonly number[];
  readonly workloads?: readonly string[];
  /** Whether it must be the only fault of its episode, apart from `after`. */
  readonly isExclusive?: boolean;
  readonly after?: Move;
  /** Overlaps this one. */
  readonly during?: Move;
  /** @default `during` begins after this one, and ends before it */
  readonly alignment?: Alignment;
  /** Whether its targets may lose their memory or their data. */
  readonly crashes?: boolean;
  /** See `FaultKind`. */
  readonly needsFreshCluster?: boolean;
  /** See `FaultAuditTraits`. */
  readonly isMild?: boolean;
  /** See `FaultNames`. */
  readonly alsoInjects?: string;
  /** Whether a claim has an exception for it. It would then hide violations that other kinds cause. */
  readonly isExcepted?: boolean;
  /** The share of the store's guarantees that it still claims under this fault, and never 0. @default 1 */
  readonly refutable?: number;
}

/** The second of two faults begins with the first and outlasts it, ends with it, or begins shortly before it ends. */
export type Alignment = 'same-begin' | 'same-end' | 'across-end';
