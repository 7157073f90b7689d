/**
 * Durations as people write them: `250ms`, `1.5s`, `2m`. The unit is required, so nobody has to guess it.
 */

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

/** A timer with a longer delay (24 days) would end at once. */
const longestMs = 2 ** 31 - 1;

/** Returns null when the text is not a duration that can be waited for. */
export function parseDurationMs(text: string, mostMs = longestMs): number | null {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(text.trim());
  const durationMs = match ? Number(match[1]) * (unitsMs[match[2] as string] as number) : null;
  return durationMs !== null && durationMs <= mostMs ? durationMs : null;
}

/** The end of a sentence about a text that was refused as a duration. */
export function whyNoDuration(text: string): string {
  return (parseDurationMs(text, Infinity) ?? 0) > longestMs ? 'is longer than 24 days' : 'is not a duration';
}

/** Returns the shortest text for a duration: `15s`, `1.5s`, `250ms`. */
export function formatDurationMs(durationMs: number): string {
  if (durationMs >= 60_000 && durationMs % 60_000 === 0) return `${durationMs / 60_000}m`;
  return durationMs >= 1_000 ? `${Number((durationMs / 1_000).toFixed(3))}s` : `${Number(durationMs.toFixed(3))}ms`;
}
