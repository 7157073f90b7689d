/** Waits until the connections between nodes have noticed the healing, so that TCP's back-off counts against no deadline. */
import { nanosPerMs, repeatUntil } from '../base/time.ts';
import type { Stage } from './stage.ts';

/** TCP waits for at most two minutes. */
const limits = { withinMs: 125_000, everyMs: 100 };

/** Returns how long that took. Each connection gets one attempt, because a node that ignores it is at fault itself. */
export async function awaitRetransmissions({ open, clock, signal }: Stage): Promise<number> {
  const pending = async (): Promise<readonly string[]> =>
    (await open.cluster.retransmissions?.().catch(() => [])) ?? [];
  const since = clock.now();
  const first = await pending();
  if (first.length === 0) return 0;
  const haveFired = (now: readonly string[]): boolean => !now.some(attempt => first.includes(attempt));
  await repeatUntil({ clock, signal, ...limits }, pending, haveFired).catch(() => undefined);
  return Math.round((clock.now() - since) / nanosPerMs);
}
