/** A workload that ships with ordeal. It brings its checkers and its Maelstrom mapping, so that no other list names them. */
import type { Checker } from '../checker/checker.ts';
import type { KeyAccess } from '../generator/key-access.ts';
import type { Probe } from '../generator/probe.ts';
import type { Workload } from '../generator/workload.ts';
import type { Operation } from '../history/operation.ts';
import type { Adapter } from './shared/adapter.ts';
import type { Exchanges } from './shared/maelstrom.ts';

export interface BuiltInWorkload extends Workload {
  readonly readFunctions: readonly string[];
  readonly probe: Probe;
  /** The function that a healthy store accepts whatever it holds. A simulation probes liveness with it. */
  readonly unconditionalWrite?: string;
  /** The kinds of request in an operation, if one function has several. Each must succeed under load. @default its function */
  readonly kindsOf?: (operation: Operation) => readonly string[];
  /** Whether custom clients run it by `through` unless they list it, so that they need not know its name. @default false */
  readonly isDerived?: boolean;
  /** Whether the store pushes data to its readers, so that it notices slow ones. @default false */
  readonly hasStreams?: boolean;
  /** Lets a run add cold keys and samples to its data. @default it cannot */
  readonly keyAccess?: KeyAccess | undefined;
  /** The checkers defined in its folder. They join the checker catalogue; `checkers` says which ones run. */
  readonly ownCheckers?: readonly Checker[];
  /** Translates what other tools record for it. Adapters that span workloads are in `check-runner/adapters`. */
  readonly adapter?: Adapter;
  /** Ignored with `operationsOf`, where the mapping of that workload applies. @default not available over this protocol */
  readonly maelstrom?: Exchanges;
}
