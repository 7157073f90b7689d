/**
 * Writes a history in our own format, with new indexes that have no gaps.
 *
 * A truncated history gets no closing line, so that it is still truncated when it is read again.
 */
import { createHash } from 'node:crypto';
import type { HistoryEvent } from '../event.ts';
import type { History } from '../history.ts';
import { renumberedHeader } from '../imported.ts';
import { encodeEvent, encodeHeader, encodeTrailer } from '../record/codec.ts';
import { eventsOf } from './events.ts';

/** Returns the lines with their newlines. `events` may stand in for those of the history. */
export function* jsonLines(history: History, events: readonly HistoryEvent[] = eventsOf(history)): Generator<string> {
  const digest = createHash('sha256');
  const first = encodeHeader(renumberedHeader(history.header, events));
  digest.update(first);
  yield first;
  for (const [index, event] of events.entries()) {
    const line = encodeEvent({ ...event, index });
    digest.update(line);
    yield line;
  }
  if (history.truncated === null) yield encodeTrailer({ events: events.length, digest: digest.digest('hex') });
}
