/**
 * Compares the live check with the definition: its alarm must name the first event after which no order explains what
 * is known, and it must come with the next check.
 */
import { eventsOf } from './histories.mjs';

/** It checks at every event and keeps as little as possible; or it checks now and then, or only at the end. */
const configurations = Infinity;
const ways = [
  { configurations, interval: 1, entries: 0, keys: 0 },
  { configurations, interval: 3, entries: 8 },
  { configurations, interval: 1_000, keys: 0 },
];

export function streamJudge({ program, model }) {
  const { LinearizabilityStream } = program;
  return {
    /**
     * Returns the disagreement in words, or null. `first`: the first impossible event. `way`: any number; it selects
     * the options.
     */
    judge({ operations, first, way }) {
      const options = ways[way % ways.length];
      // The definition takes every number that answers an append for an offset.
      const stream = new LinearizabilityStream({ ...model, mayEcho: undefined }, options);
      for (const event of eventsOf(operations)) {
        const alarm = stream.add(event);
        if (alarm === null && options.interval === 1 && event.index === first)
          return `says nothing at event ${first}, where it is impossible`;
        if (alarm !== null) return alarmFault(alarm, first);
      }
      const alarm = stream.check();
      if (alarm !== null) return alarmFault(alarm, first);
      if (stream.givenUp.size > 0 || stream.stopped !== null) return 'gives up';
      return first === null ? null : `says nothing, but it is impossible at event ${first}`;
    },
  };

  function alarmFault({ index, isFirst }, first) {
    if (index !== first)
      return `says that it is impossible at event ${index}, but ${first === null ? 'it never is' : `it is at ${first}`}`;
    return isFirst ? null : 'does not know that its alarm is the first';
  }
}
