/**
 * How many runs may stand side by side: one more while the machine has room, one less when it is overloaded.
 *
 * Each change starts or stops a cluster, which costs more than a run. So the load is taken over several seconds, and a limit that was too
 * high is not tried again for a minute.
 */
import { hasRoom, isOverloaded, type LoadMeter, type LoadSample, loadSince } from './machine-load.ts';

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

/** The returned function is called every `adjustEveryMs`, and returns the limit. */
export function jobLimit(meter: LoadMeter, { first, most }: { readonly first: number; readonly most: number }) {
  let [limit, held] = [first, 0];
  /** Since the limit was changed, the newest last. */
  let samples: readonly LoadSample[] = [meter.sample()];
  return ({ running, isStarting }: PoolState): number => {
    const over = (intervals: number, is: typeof hasRoom): boolean => {
      const before = samples.at(-intervals);
      return before !== undefined && is(loadSince(before, meter));
    };
    const grows = --held < 0 && running >= limit && limit < most && !isStarting && over(roomAfter, hasRoom);
    const shrinks = running <= limit && limit > 1 && over(overloadedAfter, isOverloaded);
    if (grows) limit++;
    else if (shrinks) [limit, held] = [limit - 1, holdFor];
    samples = [...(grows || shrinks ? [] : samples.slice(1 - overloadedAfter)), meter.sample()];
    return limit;
  };
}
