/**
 * Lets tasks take steps together. A step begins when all of them have reached it. A task that ends leaves, so that none waits for it.
 */
import { present } from '../../base/assert.ts';

export interface Participant extends Disposable {
  /**
   * Waits for the others. The first participant's `step` runs once, with the contributions of all, and everyone gets its result.
   * All participants must take the same steps in the same order.
   */
  together<Own, Result>(own: Own, step: (all: readonly Own[]) => Result | Promise<Result>): Promise<Result>;
}

interface Arrival {
  readonly own: unknown;
  readonly step: (all: readonly never[]) => unknown;
  readonly resolve: (result: Promise<never>) => void;
}

export class Barrier {
  private readonly arrivals = new Map<Participant, Arrival | null>();

  /** Everyone joins before the first step. */
  join(): Participant {
    const participant: Participant = {
      together: (own, step) =>
        new Promise(resolve => {
          this.arrivals.set(participant, { own, step, resolve });
          this.advance();
        }),
      [Symbol.dispose]: () => {
        if (this.arrivals.delete(participant)) this.advance();
      },
    };
    this.arrivals.set(participant, null);
    return participant;
  }

  private advance(): void {
    const arrived = [...this.arrivals.values()].filter(each => each !== null);
    if (arrived.length === 0 || arrived.length < this.arrivals.size) return;
    for (const participant of this.arrivals.keys()) this.arrivals.set(participant, null);
    const result = (async () => await present(arrived[0]).step(arrived.map(({ own }) => own as never)))();
    for (const { resolve } of arrived) resolve(result as Promise<never>);
  }
}
