/**
 * Measures whether a packet gets from one node to another, using only what the kernels of the nodes do anyway.
 *
 *     hub ──echo request, in the name of n2──> n1
 *     hub <──echo reply, addressed to n2────── n1        a real packet of the link n1 -> n2: its rules apply here
 *     hub ──echo request, in its own name────> n2
 *     hub <──echo reply, addressed to the hub─ n2        the packet got through
 *
 * A rule that drops the packet is seen at once. When no answer comes, the request is repeated a few times, because
 * datagrams may be lost; after that the link counts as closed.
 *
 * How it can mislead: a probe is not delayed, does not wait for bandwidth, and is not counted. It measures whether
 * packets pass, not how fast.
 */
import type { Clock } from '../../../../../base/time.ts';

const answerDeadlineMs = 250;
const attempts = 4;

/** A node by its host number; null is the hub itself. */
type End = number | null;

/** Makes the kernel of `to` send an answer with this number to `asWhom`. */
export interface Question {
  readonly to: number;
  readonly asWhom: End;
  readonly number: number;
}

export interface ProberOptions {
  readonly clock: Clock;
  readonly ask: (question: Question) => void;
  /** Draws whether the rules of the link let a probe pass. */
  readonly passes: (from: number, to: number) => boolean;
}

interface Probe {
  readonly from: End;
  readonly to: number;
  /** The answer of `from` has arrived and passed the rules. */
  arrived: boolean;
  attemptsLeft: number;
  cancel: () => void;
  readonly resolve: (through: boolean) => void;
}

export class Prober {
  private readonly options: ProberOptions;
  private readonly open = new Map<number, Probe>();
  private lastNumber = 0;

  constructor(options: ProberOptions) {
    this.options = options;
  }

  /** Probes the link between two nodes, or from the hub to a node when `from` is null. */
  probe(from: End, to: number): Promise<boolean> {
    return new Promise(resolve => {
      this.attempt({ from, to, arrived: false, attemptsLeft: attempts, cancel: () => undefined, resolve });
    });
  }

  /** Takes the answer of a node. */
  answered(answer: { readonly from: number; readonly to: End; readonly number: number }): void {
    const probe = this.open.get(answer.number);
    if (!probe) return;
    if (probe.from === null || probe.arrived) {
      if (answer.from === probe.to && answer.to === null) this.settle(answer.number, true);
    } else if (answer.from === probe.from && answer.to === probe.to) {
      if (!this.options.passes(probe.from, probe.to)) this.settle(answer.number, false);
      else {
        probe.arrived = true;
        this.options.ask({ to: probe.to, asWhom: null, number: answer.number });
      }
    }
  }

  /** Every attempt has a new number, so that a late answer to an earlier one is ignored. */
  private attempt(probe: Probe): void {
    const number = ++this.lastNumber;
    this.open.set(number, probe);
    probe.arrived = false;
    probe.attemptsLeft--;
    probe.cancel = this.options.clock.schedule(answerDeadlineMs, () => {
      if (probe.attemptsLeft === 0) this.settle(number, false);
      else {
        this.open.delete(number);
        this.attempt(probe);
      }
    });
    if (probe.from === null) this.options.ask({ to: probe.to, asWhom: null, number });
    else this.options.ask({ to: probe.from, asWhom: probe.to, number });
  }

  private settle(number: number, through: boolean): void {
    const probe = this.open.get(number);
    if (!probe) return;
    this.open.delete(number);
    probe.cancel();
    probe.resolve(through);
  }
}
