/**
 * A search that learns: schedules that have shown something rare are varied and combined, as a greybox fuzzer does with its inputs.
 *
 * Each feature (see `behaviour.ts`) counts the episodes that have shown it. A schedule weighs as much as its features are rare, so it
 * loses weight when its variations show the same again. A share of the episodes stays blind.
 *
 * Source: Meng, Pîrlea, Roychoudhury, Sergey, "Greybox Fuzzing of Distributed Systems" (2023); the weights follow AFLFast (2016).
 */
import { present } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import { sum } from '../../../base/sum.ts';
import { type Schedule, Spacing } from './spacing.ts';
import { variationOf } from './variation.ts';

interface Count {
  episodes: number;
}

interface Kept {
  readonly schedule: Schedule;
  readonly counts: readonly Count[];
}

const firstBlind = 8;
const blindShare = 0.15;
/** A schedule is kept when one of its features was shown by at most so many episodes. */
const rareUpTo = 2;

export class ScheduleSearch {
  private readonly counts = new Map<string, Count>();
  private readonly kept: Kept[] = [];
  private readonly spacing: Spacing;
  private episodes = 0;

  /** `long` is a schedule of the nemesis for `spacingMs`. */
  constructor(long: Schedule) {
    this.spacing = new Spacing(long);
  }

  learn(schedule: Schedule, features: Iterable<string>): void {
    this.episodes++;
    const counts = Array.from(features, feature => {
      const count = this.counts.get(feature) ?? { episodes: 0 };
      this.counts.set(feature, count);
      count.episodes++;
      return count;
    });
    if (schedule.length > 0 && counts.some(({ episodes }) => episodes <= rareUpTo))
      this.kept.push({ schedule, counts });
  }

  /** The faults of the next episode; null when it is to be drawn blindly. `fresh` is a schedule that the nemesis has just drawn. */
  next(fresh: Schedule, random: Random): Schedule | null {
    if (this.episodes < firstBlind || this.kept.length === 0 || random.chance(blindShare)) return null;
    const weights = this.kept.map(({ counts }) => sum(counts.map(({ episodes }) => episodes ** -2)));
    const total = sum(weights);
    const pick = (): Schedule => {
      let left = random.fraction() * total;
      return present(this.kept[weights.findIndex(weight => (left -= weight) < 0)] ?? this.kept.at(-1)).schedule;
    };
    return variationOf({ schedule: pick(), other: pick(), fresh }, { spacing: this.spacing, random });
  }
}
