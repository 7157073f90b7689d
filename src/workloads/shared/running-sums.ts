/**
 * The subset sums of a growing list of numbers: the values that a counter or an account can show, given the changes begun so far.
 *
 * The sums are kept as runs of multiples of the common divisor. Small amounts soon merge into a few runs, so an addition takes
 * constant time. With fractions, or with too many runs, gaps are filled, and a sum must be confirmed by a search.
 */
import { present } from '../../base/assert.ts';
import { countWhile } from '../../base/bisect.ts';
import { sum } from '../../base/sum.ts';
import { SubsetSearch } from './subset-search.ts';

type Run = [low: number, high: number];

/** The runs that may be processed in all, on top of an allowance for each number. */
const effort = { initial: 200_000, perNumber: 32 };

export class RunningSums {
  least = 0;
  greatest = 0;
  private divisor = 0;
  private isWhole = true;
  private runs: readonly Run[] = [[0, 0]];
  private effortLeft = effort.initial;
  private isExact = true;
  private readonly search = new SubsetSearch();

  constructor(numbers: readonly number[] = []) {
    for (const number of numbers) this.add(number);
  }

  add(number: number): void {
    if (number === 0) return;
    this.search.add(number);
    this.least += Math.min(0, number);
    this.greatest += Math.max(0, number);
    this.isWhole &&= Number.isSafeInteger(number) && Number.isSafeInteger(this.greatest - this.least);
    if (!this.isWhole) return;
    const step = this.divisor;
    this.divisor = greatestCommonDivisor(step, number);
    const mustSplit = step > this.divisor;
    const cost = mustSplit ? sum(this.runs.map(([low, high]) => (high - low) / step + 1)) : this.runs.length;
    this.effortLeft += effort.perNumber;
    if (cost > this.effortLeft) {
      this.isExact = false;
      this.runs = [[this.least, this.greatest]];
      return;
    }
    this.effortLeft -= cost;
    const runs = mustSplit ? this.runs.flatMap(run => split(run, step)) : this.runs;
    this.runs = merge([...runs, ...runs.map(([low, high]): Run => [low + number, high + number])], this.divisor);
  }

  /** Null if undecided. `slack` is the rounding error that `total` may have. */
  has(total: number, slack = 0): boolean | null {
    if (!this.isWhole) return this.allows(total, slack) && this.search.has(total, slack + this.roundingError());
    const whole = Math.round(total);
    return Math.abs(total - whole) <= slack && this.allows(whole) && (this.isExact || this.search.has(whole, 0));
  }

  /** Without a search, so only `false` is reliable. */
  allows(total: number, slack = 0): boolean {
    const margin = slack + this.roundingError();
    return total >= this.least - margin && total <= this.greatest + margin && this.gapAt(total) === null;
  }

  /** For a total from `least` to `greatest` that is not allowed, the nearest allowed ones on both sides. */
  gapAt(total: number): readonly [below: number, above: number] | null {
    const { runs, divisor } = this;
    if (!this.isWhole || divisor === 0) return null;
    const at = countWhile(runs.length, each => present(runs[each])[1] < total);
    const [low] = present(runs[at]);
    if (total < low) return [present(runs[at - 1])[1], low];
    const below = Math.floor(total / divisor) * divisor;
    return below === total ? null : [below, below + divisor];
  }

  /** Sums of fractions depend on the order of the additions, but by less than this. */
  private roundingError(): number {
    return this.isWhole ? 0 : 1e-9 * (this.greatest - this.least);
  }
}

function greatestCommonDivisor(left: number, right: number): number {
  let [large, small] = [Math.abs(left), Math.abs(right)];
  while (small > 0) [large, small] = [small, large % small];
  return large;
}

function split([low, high]: Run, step: number): readonly Run[] {
  return Array.from({ length: (high - low) / step + 1 }, (_, at) => [low + at * step, low + at * step]);
}

function merge(runs: readonly Run[], step: number): readonly Run[] {
  const merged: Run[] = [];
  for (const [low, high] of runs.toSorted((left, right) => left[0] - right[0])) {
    const last = merged.at(-1);
    if (last && low <= last[1] + step) last[1] = Math.max(last[1], high);
    else merged.push([low, high]);
  }
  return merged;
}
