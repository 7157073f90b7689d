/**
 * Lets the consumers of a workload finish their backlog after the final reads. Its operations are recorded. This only decides how
 * long to go on: the checkers judge.
 */
import type { Completion, Invocation } from '../history/event.ts';

export interface Drain {
  /** Null when nothing is left. */
  next(): Invocation | null;
  /** Takes the outcome of `next`. Returns whether it brought the end closer, which must hold only finitely often. */
  take(completion: Completion): boolean;
}
