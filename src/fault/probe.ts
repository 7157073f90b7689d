/**
 * Waits until probes show that links are as they should be: closed after a cut, open after a heal.
 *
 * Each link is probed until it was once in the wanted state, because one packet that arrives proves that a link is open. How
 * it can mislead: one packet that is lost does not prove that a link is closed.
 */
import { type Clock, repeatUntil } from '../base/time.ts';
import type { Link, Network } from '../runtime/cluster.ts';
import { linkName } from '../runtime/link/link-state.ts';

export interface ProbeOptions {
  readonly probe: NonNullable<Network['probe']>;
  readonly clock: Clock;
  readonly wanted: 'open' | 'closed';
  readonly withinMs: number;
  /** Called before each attempt, because other faults may cut or release links meanwhile. */
  readonly links: () => readonly Link[];
}

const betweenTriesMs = 100;

/** Returns the links that were never in the wanted state. Rejects when the probes fail. */
export async function awaitLinks({ probe, clock, wanted, withinMs, links }: ProbeOptions): Promise<readonly Link[]> {
  const seen = new Set<string>();
  const missing = (): readonly Link[] => links().filter(link => !seen.has(linkName(link)));
  const look = async (): Promise<readonly Link[]> => {
    const asked = missing();
    if (asked.length === 0) return [];
    const open = await probe(asked);
    for (const [index, link] of asked.entries()) {
      if (open[index] === (wanted === 'open')) seen.add(linkName(link));
    }
    return missing();
  };
  return await repeatUntil({ clock, withinMs, everyMs: betweenTriesMs }, look, left => left.length === 0);
}
