/**
 * A model: what the data would do if there were one copy of it and one client at a time. `docs/guides/extending.md` shows a small one.
 *
 * A model is pure and its states are immutable: a checker calls `step` millions of times, in any order, and remembers the
 * answers by `stateKey`.
 *
 * What a checker passes to `step`:
 * - `ok` operations, with `input` and `output`;
 * - `info` operations, with `output` undefined: what may the state be *if* the operation took effect? (It may also never
 *   take effect; the checker tries that as well.)
 * - `fail` operations, but only those of which `observes` says that the failure tells something about the state.
 *
 * A cas that was answered `false` comes as a `fail` with the output `refused`, however it was recorded.
 *
 * `step` may look at `f`, `input`, `output`, `outcome` and `process`. For an answer that the data could never give, such as a
 * counter that reads "x", it returns no state in any state.
 */
import type { Importable } from '../base/imports.ts';
import type { Key } from '../base/names.ts';
import { showValue } from '../base/text.ts';
import type { Operation } from '../history/operation.ts';
import { sameValue } from './value.ts';

export interface Model<S = unknown, I = unknown, O = unknown> extends Importable, OldModelFields<S, I, O> {
  /** The names of its operations: `read`, `write`. A history with any other operation is refused. */
  readonly functions: readonly string[];
  readonly initial: S;
  /** The states that may follow. Empty when the operation cannot take effect in this state. */
  step(state: S, operation: Operation<I, O>): readonly S[];
  /** Equal states have equal keys, different states have different keys. */
  stateKey(state: S): string | number;
  readonly describe: {
    /** `write 3`, `read -> 3`, `cas 3 to 4 -> refused`. */
    operation(operation: Operation<I, O>): string;
    /** `the value is 3`. */
    state(state: S): string;
  };
  /**
   * The state that a value stands for, for histories that do not begin in `initial`; or, in words, what such a value is.
   * @default they always begin in `initial`
   */
  stateOf?(value: unknown): { readonly state: S } | string;
  /** One line for `list models`. */
  readonly summary?: string;
  /** Whether operations on different keys influence each other. @default false: each key is judged by itself */
  readonly spansKeys?: boolean;
  /** Whether a `fail` is itself an observation that `step` can judge: a refused cas. @default never */
  observes?(operation: Operation<I, O>): boolean;
  /**
   * The operations whose answer `step` looks at. Another one may be answered with null, `true` or its own argument, which say
   * no more than `ok`; any other answer is refused, so that none is ignored silently. @default all
   */
  readonly answers?: readonly string[];
  /** What is wrong with the argument of an operation, in words; null when it is right. @default all are right */
  malformed?(operation: Operation<I, O>): string | null;
  /**
   * Whether an answer that `step` looks at may as well just repeat the argument, as Jepsen records it: `append 1 -> 1`. If all such
   * answers of a history equal their arguments, `step` gets none of them. @default never
   */
  mayEcho?(operation: Operation<I, O>): boolean;
  /** What the operation adds to a state that is a number. A history whose sums may not be exact is refused. */
  amountOf?(operation: Operation<I, O>): number;
  readonly hints?: Hints<S, I, O>;
}

/**
 * What else is known about a model. Hints make a search faster and a counterexample smaller, and never change a verdict. Each
 * must hold in every state and for every history.
 */
export interface Hints<S = unknown, I = unknown, O = unknown> {
  /** `step` never looks at `process`, so operations that differ in nothing else are interchangeable. */
  readonly ignoresProcess?: true;
  /** Whether the operation can never change the state. */
  isRead?(operation: Operation<I, O>): boolean;
  /** Whether the operation is possible in every state and always leaves the same single state: a write, not a cas. */
  overwrites?(operation: Operation<I, O>): boolean;
  /** The only state in which the operation is possible: a read of v needs v. Null when there may be several. */
  needs?(operation: Operation<I, O>): { readonly state: S } | null;
  /**
   * The state that a mutator leaves wherever it is possible: a cas from a to b leaves b. Null when that depends. Together with
   * `needs` it says which operation can make which possible, so that a search gives up dead ends early.
   */
  leaves?(operation: Operation<I, O>): { readonly state: S } | null;
  /**
   * The data in its initial state, as an object that is changed in place: long orders are replayed without copying a state
   * that grows. @default they are replayed with `step`
   */
  object?(): Replayed<I, O>;
  /**
   * Until when anybody can notice whether an `info` operation took effect, by id, as the index of an event. Any order in which
   * the operation comes later stays right without it (and without `info` operations that build on it). -Infinity when
   * nobody can ever notice it, whatever the times are. An operation that is not listed may be noticed for ever.
   */
  noticeable?(operations: readonly Operation<I, O>[]): ReadonlyMap<number, number>;
  /**
   * The same operations (same ids, same times), in which values are equal that none of them can tell apart: a value that is
   * written and never read may be any such value. The same orders must explain the result, from each of the `starts`.
   */
  simplify?(operations: readonly Operation<I, O>[], starts: readonly S[]): readonly Operation<I, O>[];
  /**
   * Whether `second` is also possible right before `first` wherever it is possible right after it, and both orders leave the
   * same state. Then `first`, a mutator, never has to come earlier for the sake of `second`.
   */
  yields?(first: Operation<I, O>, second: Operation<I, O>): boolean;
  /**
   * Whether, from this state on, the read can never be answered as it was, unless an operation that `resets` comes first: the
   * log has an entry that the read does not show.
   */
  isHopeless?(state: S, read: Operation<I, O>): boolean;
  /** Whether an operation may make a hopeless read possible again. */
  resets?(operation: Operation<I, O>): boolean;
  /**
   * Smaller reads that a completed read implies (same id, same times): a read of a whole set implies one `contains` for each
   * element that these operations mention. A counterexample then shows only the element that matters.
   */
  weaker?(operation: Operation<I, O>, operations: readonly Operation<I, O>[]): readonly Operation<I, O>[];
  /**
   * States that stand for all states, as far as these operations can tell them apart. With them, a few operations can be shown
   * to be impossible whatever went before. Null when there are too many to list.
   */
  representatives?(operations: readonly Operation<I, O>[]): readonly S[] | null;
}

/** The data as an object that is changed in place. */
export interface Replayed<I = unknown, O = unknown> {
  /** False when the operation cannot take effect now. Then nothing has changed. */
  apply(operation: Operation<I, O>): boolean;
}

/** Release 0.1.0 had the hints at the top level of a model. `legacy/model.ts` moves them to `hints`. */
interface OldModelFields<S, I, O> extends Omit<Hints<S, I, O>, 'ignoresProcess' | 'simplify'> {
  /** @deprecated Use `hints.ignoresProcess`. */
  readonly byProcess?: boolean;
  /** @deprecated Use `hints.simplify`. */
  simplify?(operations: readonly Operation<I, O>[]): readonly Operation<I, O>[];
  /** @deprecated Keys are checked separately unless `spansKeys` is set. */
  partition?(operation: Operation<I, O>): Key | null;
}

/** The key that the operation is judged with; null when the model judges all keys together. */
export function keyOf(model: Model, operation: Operation): Key | null {
  return model.spansKeys === true ? (model.partition?.(operation) ?? null) : operation.key;
}

/** Whether the operation is known never to change the state. */
export function isRead({ hints }: Model, operation: Operation): boolean {
  return hints?.isRead?.(operation) === true;
}

/**
 * Whether an `ok` has an answer that the model does not look at. An answer that repeats the argument, as Jepsen records it, and
 * `true` say no more than `ok`.
 */
export function isOverlooked(
  { answers }: Model,
  { f, input, output }: Pick<Operation, 'f' | 'input' | 'output'>,
): boolean {
  if (answers === undefined || answers.includes(f)) return false;
  return (output ?? null) !== null && output !== true && !sameValue(input, output);
}

/** `pop -> 3` for the operation that asks, and `push 3` for the others, which have an argument. */
export function describeAsking(asking: string): (operation: Operation) => string {
  return ({ f, input, output, outcome }) => {
    if (f !== asking) return `${f} ${showValue(input)}`;
    return outcome === 'ok' ? `${f} -> ${showValue(output)}` : f;
  };
}
