/**
 * The subset sums of a growing list of numbers: the values that a counter or an account can show, given the changes begun so far.
 *
 * The sums are kept as runs of multiples of the common divisor. Small amounts soon merge into a few runs, so an addition takes
 * constant time. With fractions, or with too many runs, gaps are filled: a sum that is rejected is always impossible.
 */
import { present } from '../../base/assert.ts';
import { countWhile } from '../../base/bisect.ts';
import { sum } from '../../base/sum.ts';
import { greatestCommonDivisor } from './subset-sums.ts';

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

  add(number: number): void {
    if (number === 0) return;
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
      this.runs = [[this.least, this.greatest]];
      return;
    }
    this.effortLeft -= cost;
    const runs = mustSplit ? this.runs.flatMap(run => split(run, step)) : this.runs;
    this.runs = merge([...runs, ...runs.map(([low, high]): Run => [low + number, high + number])], this.divisor);
  }

  has(total: number): boolean {
    const { least, greatest, runs, divisor } = this;
    if (!this.isWhole) {
      const slack = 1e-9 * (greatest - least);
      return total >= least - slack && total <= greatest + slack;
    }
    const run = runs[countWhile(runs.length, at => present(runs[at])[1] < total)];
    return run !== undefined && run[0] <= total && (divisor === 0 || total % divisor === 0);
  }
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
