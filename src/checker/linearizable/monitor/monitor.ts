/**
 * A monitor judges the histories of one type of data in almost linear time, provided that the values tell which
 * operation belongs to which. If they do not, it returns `inapplicable`, and the search decides.
 *
 * A monitor assumes the model's initial state. Its verdicts are exact. The order of a `valid` history is replayed, and
 * the culprits of an `invalid` one are confirmed by a search.
 *
 * Each monitor opens with its proof. Those of registers, sets, queues and locks take O(n), and those of logs, counters, bags, stacks
 * and priority queues O(n log n). Sets and logs add the size of their distinct reads.
 */
import type { Subhistory } from '../../parts/subhistory.ts';

export interface Monitor {
  /** The name of the algorithm in kebab-case, which results show: `register-zones`. */
  readonly name: string;
  judge(subhistory: Subhistory): MonitorVerdict;
}

export type MonitorVerdict =
  | {
      readonly validity: 'valid';
      /** The positions of all operations in order, without the `info` operations that did not take effect. */
      readonly order: Int32Array;
    }
  | {
      readonly validity: 'invalid';
      /**
       * The positions of a few operations that no order explains. They refute the whole history: a linearization of the
       * history would explain them too, when all other operations are left out. Null if the monitor finds no such
       * operations.
       */
      readonly culprits: readonly number[] | null;
      /**
       * The rank of an event up to which the history is impossible already. For a refused operation, the refusal counts
       * as known from its call on.
       */
      readonly until: number;
    }
  | {
      readonly validity: 'inapplicable';
      /** The reason in words: `the value 5 is written twice`. */
      readonly why: string;
    };
