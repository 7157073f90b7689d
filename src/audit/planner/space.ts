/**
 * What the planner may choose from, and what it chooses. A space names no system, version, bug or setting of the user's,
 * so the planner cannot be told where to look.
 */
import type { Tuning } from '../../base/claims.ts';
import type { LoadPattern } from '../../base/data-kinds.ts';
import type { KeyShape, ShapeName } from '../../base/key-shape.ts';
import type { Timetable } from '../../fault/part-of-schedule.ts';
import type { NamedFault } from '../../verdict/scope.ts';
import type { Alignment, Move } from '../../orchestrator/applicable/move.ts';

export type { Alignment, Move };

export interface Space {
  readonly workloads: readonly WorkloadChoice[];
  readonly moves: readonly Move[];
  /** In this and the following lists, the first entry is the usual one. */
  readonly nodeCounts: readonly number[];
  readonly loads: readonly Load[];
  /** Factors for the duration of faults. */
  readonly stretches: readonly number[];
  readonly tuning: Tuning;
  /** A factor for the time between faults. */
  readonly slower: number;
  readonly spacing: Spacing;
  /** Whether faults must keep the lengths and distances of a nemesis, which rules out the scenarios. */
  readonly followsNemesis?: boolean;
}

export type Load = 'usual' | 'crowded' | 'busy' | 'saturated';

export interface WorkloadChoice {
  readonly name: string;
  /** See `WorkloadAuditTraits`. */
  readonly rank: number;
  readonly faults: readonly string[];
  /** Whether it tests nothing without faults. */
  readonly needsFault?: boolean;
  /** Whether no write replaces another, so that every loss shows. */
  readonly keepsEveryWrite?: boolean;
  /** Whether it deletes keys. */
  readonly deletes?: boolean;
  /** Workloads of one group can run at once. @default it needs a cluster to itself */
  readonly group?: string;
  /** Null stands for the workload's default. */
  readonly keyCounts: readonly (number | null)[];
  readonly valueSizes: readonly (number | null)[];
  /** Set for the one workload that gets long-lived keys. */
  readonly shapes?: ShapeLimits;
}

export interface ShapeLimits {
  readonly hasDeletes: boolean;
  readonly mostBytes: number;
  /** Whether it has old keys in a mix too, because another workload covers its usual ones. */
  readonly isShapedAlongside: boolean;
  /** See `Plan`. */
  readonly sentAs?: string;
}

export interface Spacing {
  /** How many faults may be active at once. */
  readonly atOnce: number;
  /** The least time between two faults; 0 if they may overlap. */
  restMs(earlier: Pick<NamedFault, 'kind'>, later: Pick<NamedFault, 'kind'>): number;
}

/** Everything about an episode but the faults that come and go. */
export interface Setup {
  readonly workload: WorkloadChoice;
  readonly nodes: number;
  readonly load: Load;
  readonly stretch: number;
  readonly keys: number | null;
  readonly valueBytes: number | null;
  /** Replaces `keys` and `valueBytes`. */
  readonly shape?: KeyShape | undefined;
  readonly tuning: Readonly<Record<string, string>>;
  /** Faults that last as long as all the others. They come last in an episode's `moves`. */
  readonly background?: readonly Move[];
}

export interface Episode extends Setup, Timetable {
  /** Further workloads that observe its faults, at a low rate. */
  readonly alongside?: readonly WorkloadChoice[];
  /** Their total rate, as a multiple of the usual one. */
  readonly rateAlongside?: number;
  /** Whether its workload must have the cluster to itself. */
  readonly isAlone?: boolean;
  /** See `extremes.ts`. */
  readonly extreme?: ShapeName | undefined;
  /** How many faults at the end of `schedule` are a storm. They wait for no failover. */
  readonly stormLength?: number;
  /** Whether it may be the only one of its audit. Its faults then wait longer for a failover. */
  readonly isEssential?: boolean;
  /** The pattern of load that its faults ask for. */
  readonly pattern?: LoadPattern | undefined;
  /** In the order of `schedule`. */
  readonly moves: readonly Move[];
}

export function fits({ nodeCounts, workloads, during }: Move, setup: Pick<Setup, 'nodes' | 'workload'>): boolean {
  const isPossible = (nodeCounts?.includes(setup.nodes) ?? true) && (workloads?.includes(setup.workload.name) ?? true);
  return isPossible && (!during || fits(during, setup));
}

export function nameOf({ kind, aim, when, during, alignment }: Move): string {
  return JSON.stringify([kind, aim, when]) + (during && alignment ? alignment + nameOf(during) : '');
}

/** Whether its targets are out of reach, but keep their memory. */
export function isOutage({ family }: Move): boolean {
  return family === 'partition' || family === 'pause';
}

export function canMix({ isExclusive, isExcepted }: Move): boolean {
  return !isExclusive && !isExcepted;
}

/** Whether a fault that the workload was designed for is available. */
export function hasOwnFaults({ faults }: WorkloadChoice, { moves }: Space): boolean {
  return moves.some(({ kind }) => faults.includes(kind));
}
