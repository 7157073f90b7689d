/**
 * `ordeal/fast-check`: episodes for a store that is written in JavaScript or TypeScript, and a cluster to run them in.
 *
 *     import { episodes, simulate } from 'ordeal/fast-check';
 *
 * `docs/guides/simulation.md` shows how they work together.
 */
import {
  type Arbitrary,
  array,
  constant,
  constantFrom,
  integer,
  noShrink,
  record,
  subarray,
  toStringMethod,
  tuple,
} from 'fast-check';
import type { LivenessMode } from './history/liveness.ts';
import {
  type ClientRequest,
  type Episode,
  episodeText,
  type FaultName,
  type PlannedFault,
  requireFault,
  simulatedFaults,
} from './simulation/episode.ts';

export type { Completion, Invocation } from './history/event.ts';
export type { History } from './history/history.ts';
export type { ClientRequest, Episode, FaultName, PlannedFault, PlannedOperation } from './simulation/episode.ts';
export type { Disk, Machine, SimulatedNode } from './simulation/machine.ts';
export { simulate } from './simulation/simulate.ts';
export { toyStore } from './simulation/toy-store.ts';

export interface EpisodeOptions {
  /** Generates requests, such as `fc.record({ f: fc.constant('write'), key: fc.constant('x'), value: fc.nat() })`. */
  readonly operation: Arbitrary<ClientRequest>;
  /** @default 3 */
  readonly nodes?: number;
  /** Reads sent to every node after healing. They should cover all data: `{ f: 'read', key: 'x' }`. */
  readonly finalReads: readonly ClientRequest[];
  /** What may go wrong. @default everything that the simulation can do */
  readonly faults?: readonly FaultName[];
  /** Whether the store must accept and show a new write after the final reads. @default 'required' */
  readonly liveness?: LivenessMode;
}

const mostOperations = 30;
const mostFaults = 5;
/** Everything happens within so many milliseconds, which begin at a random moment. */
const lastsMs = 2000;
const longestFaultMs = 1500;

/**
 * Arbitrary episodes: client requests and concurrent faults. One that fails is shrunk to a few operations and
 * faults, and printed as an object that `simulate` takes as it is.
 *
 *     fc.assert(
 *       fc.asyncProperty(episodes({ operation, finalReads }), async episode => {
 *         expect(await simulate(episode, machine => new Store(machine))).toBeLinearizable('register');
 *       }),
 *     );
 */
export function episodes({
  operation,
  nodes = 3,
  finalReads,
  liveness,
  faults = Object.keys(simulatedFaults) as FaultName[],
}: EpisodeOptions): Arbitrary<Episode> {
  faults.forEach(requireFault);
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
  const time = integer({ min: 0, max: lastsMs });
  const planned = tuple(record({ atMs: time, node: constantFrom(...names) }), operation);
  const fault = () =>
    record({
      kind: constantFrom(...faults),
      nodes: subarray(names, { minLength: 1 }),
      atMs: time,
      forMs: integer({ min: 0, max: longestFaultMs }),
    });
  return record({
    beginMs: time,
    seed: noShrink(integer({ min: 0 })),
    nodes: constant(nodes),
    faults: faults.length === 0 ? constant<PlannedFault[]>([]) : array(fault(), { maxLength: mostFaults, size: 'max' }),
    operations: array(
      planned.map(([place, request]) => ({ ...place, ...request })),
      { maxLength: mostOperations, size: 'max' },
    ),
    finalReads: constant(finalReads),
  }).map(({ beginMs, ...drawn }) => {
    const later = <T extends { readonly atMs: number }>(item: T): T => ({ ...item, atMs: beginMs + item.atMs });
    const episode = {
      ...drawn,
      faults: drawn.faults.map(later),
      operations: drawn.operations.map(later),
      ...(liveness && { liveness }),
    };
    return Object.defineProperty(episode, toStringMethod, { value: () => episodeText(episode) });
  });
}
