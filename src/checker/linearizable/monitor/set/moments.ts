/**
 * Collects operations with the moments at which they take effect, and puts them in order.
 */
import type { Subhistory } from '../../../parts/subhistory.ts';

export class Moments {
  private readonly positions: Int32Array;
  private readonly moments: Int32Array;
  private readonly limit: number;
  private count = 0;

  constructor({ events, length }: Subhistory) {
    this.positions = new Int32Array(length);
    this.moments = new Int32Array(length);
    this.limit = events.length + 1;
  }

  /** `moment`: from 0 to the number of events. */
  add(position: number, moment: number): void {
    this.positions[this.count] = position;
    this.moments[this.count++] = moment;
  }

  /** Returns the positions in the order of their moments. Operations of one moment stay in the order in which they were added. */
  order(): Int32Array {
    const { positions, moments, count, limit } = this;
    const next = new Int32Array(limit + 1);
    for (let index = 0; index < count; index++) next[moments[index]! + 1] = next[moments[index]! + 1]! + 1;
    for (let moment = 1; moment <= limit; moment++) next[moment] = next[moment]! + next[moment - 1]!;
    const order = new Int32Array(count);
    for (let index = 0; index < count; index++) {
      const moment = moments[index]!;
      order[next[moment]!] = positions[index]!;
      next[moment] = next[moment]! + 1;
    }
    return order;
  }
}
