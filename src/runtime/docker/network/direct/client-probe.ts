/**
 * Measures whether a packet of a client reaches a node: it begins a TCP connection, and reads the node's counters.
 *
 * The connection itself tells nothing, because the proxy behind a published port accepts it either way.
 */
import { connect } from 'node:net';
import { type Clock, repeatUntil } from '../../../../base/time.ts';
import { clientProbes, fromClients } from './rules.ts';

export interface ClientProbe {
  readonly host: string;
  readonly port: number;
  readonly clock: Clock;
  /** The named counters of the node. */
  readonly read: () => Promise<ReadonlyMap<string, number>>;
}

/** The way may lead through a virtual machine or an SSH tunnel. */
const arrivesWithinMs = 1_000;

export async function probeAsClient({ host, port, clock, read }: ClientProbe): Promise<boolean> {
  const before = await read();
  const hasGrown = (counters: typeof before, name: string): boolean =>
    (counters.get(name) ?? 0) > (before.get(name) ?? 0);
  const socket = connect({ host, port }).on('error', () => undefined);
  try {
    const limit = { clock, withinMs: arrivesWithinMs, everyMs: 10 };
    const after = await repeatUntil(limit, read, counters => hasGrown(counters, clientProbes));
    return hasGrown(after, `probe_${fromClients}`);
  } finally {
    socket.destroy();
  }
}
