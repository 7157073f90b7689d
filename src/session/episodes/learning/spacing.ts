/**
 * How close to each other, and how far apart, a nemesis puts its faults. Many systems promise to survive a fault only if they had time to
 * recover from the one before, so a varied schedule must keep to this.
 */
import type { ScheduledFault } from '../../../fault/fault.ts';

export type Schedule = readonly ScheduledFault[];

/** Long enough to see how a nemesis spaces its faults. */
export const spacingMs = 300_000;

export class Spacing {
  private readonly atOnce: number;
  private readonly idleMs: number;
  private readonly rests: ReadonlyMap<string, number>;

  /** `long` is a schedule of the nemesis for `spacingMs`. */
  constructor(long: Schedule) {
    this.atOnce = mostAtOnce(long);
    this.idleMs = longestIdleMs(long);
    this.rests = restsIn(long);
  }

  /** The shortest time from the end of one fault to the begin of the other; 0 if they may overlap. */
  restMs(earlier: ScheduledFault, later: ScheduledFault): number {
    // A swarm draws only some of its kinds, and a very slow nemesis only one fault.
    return Math.max(0, this.rests.get(pairOf(earlier, later)) ?? Math.min(spacingMs, ...this.rests.values()));
  }

  allows(schedule: Schedule): boolean {
    const hasRest = (earlier: ScheduledFault, later: ScheduledFault): boolean => {
      const restMs = this.restMs(earlier, later);
      return restMs === 0 || later.beginMs - earlier.endMs >= restMs;
    };
    return (
      mostAtOnce(schedule) <= this.atOnce &&
      longestIdleMs(schedule) <= this.idleMs &&
      pairsIn(schedule).every(pair => hasRest(...pair))
    );
  }
}

function mostAtOnce(schedule: Schedule): number {
  const activeAt = (ms: number): number => schedule.filter(({ beginMs, endMs }) => beginMs <= ms && ms < endMs).length;
  return Math.max(...schedule.map(({ beginMs }) => activeAt(beginMs)));
}

/** The longest time between two faults in which none is active. */
function longestIdleMs(schedule: Schedule): number {
  const idleBefore = ({ beginMs }: ScheduledFault): number => {
    const ends = schedule.flatMap(other => (other.beginMs < beginMs ? [other.endMs] : []));
    return ends.length === 0 ? 0 : beginMs - Math.max(...ends);
  };
  return Math.max(0, ...schedule.map(idleBefore));
}

/** By pair of kinds; negative where they overlap. */
function restsIn(schedule: Schedule): ReadonlyMap<string, number> {
  const rests = new Map<string, number>();
  for (const [earlier, later] of pairsIn(schedule)) {
    const pair = pairOf(earlier, later);
    rests.set(pair, Math.min(rests.get(pair) ?? Infinity, later.beginMs - earlier.endMs));
  }
  return rests;
}

function pairsIn(schedule: Schedule): readonly (readonly [earlier: ScheduledFault, later: ScheduledFault])[] {
  const ordered = schedule.toSorted((left, right) => left.beginMs - right.beginMs);
  return ordered.flatMap((earlier, at) => ordered.slice(at + 1).map(later => [earlier, later] as const));
}

function pairOf(earlier: ScheduledFault, later: ScheduledFault): string {
  return `${earlier.kind} ${later.kind}`;
}
