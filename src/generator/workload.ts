/**
 * A workload: the operations of the clients, the model of correct answers, and the checkers that judge them.
 */
import type { Importable } from '../base/imports.ts';
import type { Key, NodeName } from '../base/names.ts';
import type { Random } from '../base/random.ts';
import type { AnswerKind, Completion, Invocation } from '../history/event.ts';
import type { TestCommand } from '../history/own-tests/test-command.ts';
import type { Model } from '../model/model.ts';
import type { Accounts } from './accounts.ts';
import type { Generator } from './generator.ts';
import type { Probe } from './probe.ts';
import type { SelfTest } from './trial.ts';

export interface WorkloadOptions {
  readonly random: Random;
  readonly nodes: readonly NodeName[];
  readonly concurrency: number;
  /** How many keys a workload with `isKeyed` uses at a time. @default as it sees fit */
  readonly activeKeys?: number | undefined;
  /** Of a system that brings its tests along. */
  readonly commands?: readonly TestCommand[];
}

/** Carries out one operation by means of others. `ask` does one of these, and never rejects. */
export type CarryOut = (
  invocation: Invocation,
  ask: (invocation: Invocation) => Promise<Completion>,
) => Promise<Completion>;

export interface Workload extends Importable {
  /** One line for `ordeal list workloads`. */
  readonly summary: string;
  /** The names of all its operations. */
  readonly functions: readonly string[];
  /**
   * The functions that do not write. A `txn` is classified by its accesses.
   * @default those of the final reads, and those named like a built-in read
   */
  readonly readFunctions?: readonly string[];
  /** What the reads return. It is written into the history, where checkers read it. */
  readonly answers: AnswerKind;
  /** What a read over HTTP returns that finds nothing. That of the built-in workload counts which the system knows. @default null */
  readonly empty?: unknown;
  /**
   * The built-in workload that has the same operations. A system that knows that one, or one of its `through`, can run this one too, and
   * must then keep what that one takes for granted: the accounts of `bank` begin empty. The `operationsOf` of that one is not
   * followed: for a system that knows only `lin-kv`, name `lin-kv`, not `file-register`.
   * @default none: only a system that names this workload can run it
   */
  readonly operationsOf?: string;
  /**
   * How its operations are carried out by those of other workloads, by the names of these, the best first. A system that does not know
   * this workload, but one of them, can run it too.
   */
  readonly through?: Readonly<Record<string, CarryOut>>;
  /** Whether it looks only at the keys of its operations, so that a store may hold others. @default false */
  readonly isKeyed?: boolean;
  /** The keys that an operation uses. @default its `key`, if it has one */
  keysOf?(invocation: Invocation): readonly Key[];
  /** What a consistency is judged against, but only if `checkers` names one, such as `linearizable`; null when there is none. */
  readonly model: Model | null;
  /** What a consistency is judged against that the user asks for, where none is judged otherwise. */
  readonly modelOnRequest?: Model;
  /** Checkers beside availability and coverage, which always run. Names of the checker catalogue. A run without any checker is refused. */
  readonly checkers: readonly string[];
  /** Never ends; the run limits the time and the rate. */
  main(options: WorkloadOptions): Generator<Invocation>;
  /** Finds mistakes in the client before the first fault. @default that of `operationsOf`, or none. With `through`, that of the other workload */
  readonly selfTest?: SelfTest;
  /** Reads that show all data. After healing, every node is asked for them until all agree. `keys` are those that `main` used. */
  finalReads(keys: readonly Key[]): readonly Invocation[];
  /**
   * For a store that may answer a final read in parts: the read that asks for what follows this answer; null when nothing does.
   * @default an answer is whole
   */
  readOn?(read: Invocation, answer: unknown): Invocation | null;
  /** Nodes that agree are asked again until their answers show these. @default agreement is enough */
  accounts?(): Accounts;
  /** Shows that the healed store still works. @default that of `operationsOf`, or else `main` continues until a write succeeds */
  readonly probe?: Probe;
}

export function keysOf({ keysOf: own }: Pick<Workload, 'keysOf'>, invocation: Invocation): readonly Key[] {
  return own?.(invocation) ?? (invocation.key === null ? [] : [invocation.key]);
}
