/**
 * How many runs may stand side by side: more while the machine has room, one less when it is overloaded.
 *
 * Each change starts or stops a cluster, which costs more than a run. So the load is taken over several seconds, and a limit that was too
 * high is not tried again for a minute, unless the jobs have become much lighter. Those of an audit differ by a factor of three.
 */
import {
  hasRoom,
  isOverloaded,
  type Load,
  type LoadMeter,
  type LoadSample,
  loadSince,
  spareBytes,
} from './machine-load.ts';

export const adjustEveryMs = 2_000;

export interface PoolState {
  /** How many runs are under way. */
  readonly running: number;
  /** Whether a cluster starts, which needs much more than it will later. */
  readonly isStarting: boolean;
}

const roomAfter = 2;
const overloadedAfter = 4;
const holdFor = 30;
/** Jobs are much lighter if each needs this part of what it needed in the overload. */
const lighterPart = 0.6;
/** Until the first overload, the limit may double. A quiet moment understates what a job needs, so it counts for at least this. */
const leastSharePerJob = 0.18;

/** The returned function is called every `adjustEveryMs`, and returns the limit. */
export function jobLimit(meter: LoadMeter, { first, most }: { readonly first: number; readonly most: number }) {
  let [limit, held] = [first, 0];
  /** The share of the machine that each job had in the last overload. */
  let overloadShare: number | null = null;
  /** Since the limit was changed, the newest last. */
  let samples: readonly LoadSample[] = [meter.sample()];
  return ({ running, isStarting }: PoolState): number => {
    const loadOver = (intervals: number): Load | undefined => {
      const before = samples.at(-intervals);
      return before && loadSince(before, meter);
    };
    const [recent, lasting] = [loadOver(roomAfter), loadOver(overloadedAfter)];
    if (recent && recent.busyShare / running < lighterPart * (overloadShare ?? 0)) held = 0;
    const grows = --held < 0 && running >= limit && limit < most && !isStarting && recent && hasRoom(recent);
    const shrinks = running <= limit && limit > 1 && lasting && isOverloaded(lasting);
    if (grows) limit = Math.min(most, 2 * limit, limit + (overloadShare === null ? spareJobs(recent, running) : 1));
    else if (shrinks) [limit, held, overloadShare] = [limit - 1, holdFor, lasting.busyShare / limit];
    samples = [...(grows || shrinks ? [] : samples.slice(1 - overloadedAfter)), meter.sample()];
    return limit;
  };
}

function spareJobs({ busyShare, availableBytes }: Load, running: number): number {
  const sharePerJob = Math.max(leastSharePerJob, busyShare / running);
  return Math.max(1, Math.floor(Math.min((1 - busyShare) / sharePerJob, availableBytes / spareBytes)));
}
