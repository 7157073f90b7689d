/**
 * The vocabulary for defining a checker's guarantee. A definition searches for an execution of a correct store by brute force, and
 * imports nothing from the checkers.
 */
import type { Random } from '../../../src/base/random.ts';
import type { Outcome } from '../../../src/history/event.ts';
import type { History } from '../../../src/history/history.ts';
import type { Operation } from '../../../src/history/operation.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- mutated responses are arbitrary JSON
export type Json = any;
export type Op = Operation<Json, Json>;

export interface Request {
  f: string;
  key?: string;
  input?: Json;
}

export interface Call extends Request {
  node: string;
  outcome: Outcome;
  output: Json;
  from: number;
  to: number;
}

/** A correct store and its clients. */
export interface Store {
  /** `serial` is unique and positive. */
  request(serial: number): Request;
  /** Returns the response, or `rejected`. Unless `isFresh`, it may be as stale as the guarantee allows. */
  apply(request: Request, at: { node: string; isFresh: boolean }): Json;
  /** Receives each response, to continue a read that comes in parts. */
  finalReads?(): Generator<Request, void>;
  /** The requests of the liveness phase. */
  drain?: Request[];
  /** Called before each request. Returns the kind of a fault that has just happened at the node. */
  fault?(serial: number, node: string): string | false;
}

export const rejected = Symbol('rejected');

export interface Definition {
  workload: string;
  checkers: string[];
  store(random: Random): Store;
  /** Functions whose argument comes from an earlier response, and is mutated like one. */
  mutableInputs?: string[];
  /** Whether a client could have made this request. Those that fail the test are left out of correct executions. */
  isPossible?(request: Call, calls: Call[]): boolean;
  /** Whether a correct store can produce the history. If not, the checkers must say `invalid`. */
  allows(trace: Trace): boolean;
  /** Whether an allowed history has enough evidence for `valid`. If not, they must say `unknown`. */
  proves(trace: Trace): boolean;
}

export type Trace = ReturnType<typeof traceOf>;

export function traceOf({ operations, phases, faults, liveness, header: { nodes } }: History) {
  const ops: Op[] = [...operations];
  const all = (...names: string[]) => ops.filter(op => names.includes(op.f));
  const ok = (...names: string[]) => all(...names).filter(op => op.outcome === 'ok');
  const isFinal = (op: Op) => op.call > (phases[0]?.index ?? Infinity);
  /** The last final response of each node. */
  const last = (f: string) => nodes.flatMap(node => ok(f).findLast(op => isFinal(op) && op.node === node) ?? []);
  return {
    nodes,
    faults,
    all,
    ok,
    isFinal,
    isDraining: (op: Op) => op.call > (phases.find(({ name }) => name === 'liveness')?.index ?? Infinity),
    isProbed: liveness !== undefined,
    last,
    /** Those that may have taken effect. */
    tried: (...names: string[]) => all(...names).filter(op => op.outcome !== 'fail'),
    allRespond: (f: string) => last(f).length > 0 && nodes.every(node => last(f).some(op => op.node === node)),
    wasKilled: (node: string | null, from: number, to: number) =>
      faults.some(
        ({ fault, begin, end }) => (node === null || fault.targets.includes(node)) && begin < to && end > from,
      ),
  };
}

export const precedes = (first: Op, second: Op) => first.return < second.call;
export const equal = (left: Json, right: Json) => JSON.stringify(left ?? null) === JSON.stringify(right ?? null);
export const isDistinct = (items: Json[]) => new Set(items.map(item => JSON.stringify(item))).size === items.length;
export const isRecord = (value: Json): boolean => typeof value === 'object' && value !== null && !Array.isArray(value);

export function subsets<T>(items: T[]): T[][] {
  return items.reduce<T[][]>((found, item) => [...found, ...found.map(subset => [...subset, item])], [[]]);
}

export function permutations<T>(items: T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, at) => permutations(items.toSpliced(at, 1)).map(rest => [item, ...rest]));
}

/** Every set of writes that a read may reflect: any that had begun, and if it `isFresh`, all that were acknowledged. */
export function views(writes: Op[], read: Op, isFresh: boolean): Op[][] {
  const required = writes.filter(write => isFresh && precedes(write, read));
  const optional = writes.filter(write => !precedes(read, write) && !required.includes(write));
  return subsets(optional).map(subset => [...required, ...subset]);
}

/** Whether `step` accepts some order that respects real time. It returns null to reject. Unknown operations may be left out. */
export function linearizes<S>(ops: Op[], state: S, step: (state: S, op: Op) => S | null): boolean {
  if (ops.every(op => op.outcome !== 'ok')) return true;
  return ops.some((op, at) => {
    const next = ops.some(other => precedes(other, op)) ? null : step(state, op);
    return next !== null && linearizes(ops.toSpliced(at, 1), next, step);
  });
}

/** An eventually consistent store: a read folds any selection of the writes, and a fresh read all of them. */
export function eventualStore(
  random: Random,
  type: { write(serial: number): Request; read?: Request; fold(inputs: Json[]): Json },
): Store {
  const { read = { f: 'read' } } = type;
  const inputs: Json[] = [];
  return {
    request: serial => (random.chance(0.4) ? read : type.write(serial)),
    apply: ({ f, input }, { isFresh }) =>
      f === 'read' ? type.fold(inputs.filter(() => isFresh || random.chance(0.7))) : void inputs.push(input),
    *finalReads() {
      yield read;
    },
  };
}
