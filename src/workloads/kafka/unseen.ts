/**
 * Acknowledged messages that have disappeared from the end of a log: no node returns them in the last final poll that asks for them.
 *
 *     known in the log      0 1 2 3 4
 *     final polls of n1     0 1 | 2 | nothing      3 and 4 are unseen
 *     final polls of n2     0 1 2 | nothing
 *
 * A store may limit the size of an answer, for each log or for all together. So only an answer without any message shows where the logs
 * end.
 */
import { countWhile } from '../../base/bisect.ts';
import { groupBy } from '../../base/group-by.ts';
import { countOf, enumerate, showValue } from '../../base/text.ts';
import type { Flaw, Flaws } from '../../checker/flaws/flaws.ts';
import { acknowledged, atNode, showKey } from '../../checker/flaws/words.ts';
import { isForeign } from '../../history/event.ts';
import type { History } from '../../history/history.ts';
import { finalsBegin, withAdvice } from '../shared/ending.ts';
import type { AcknowledgedSend, Log, LogPoll } from './observations.ts';

export type UnseenKind = 'unseen-message';

/** Returns what could not be judged, in words; null when everything could. */
export function judgeUnseen(history: History, logs: readonly Log[], flaws: Flaws<UnseenKind>): string | null {
  const begin = finalsBegin(history, f => f === 'send');
  const finalPolls = (log: Log) => log.polls.filter(({ operation }) => operation.call > begin);
  const filled = logs.flatMap(finalPolls).filter(({ entries }) => entries.length > 0);
  const mayBeCut = new Set(filled.map(({ operation }) => operation.id));
  let open = 0;
  for (const log of logs) {
    const found = stillThere(finalPolls(log), mayBeCut);
    for (const { send, last } of notReached(log, finalPolls(log))) {
      const isCertain = !last.some(({ operation }) => mayBeCut.has(operation.id));
      if (isCertain) flaws.add('unseen-message', () => unseenMessage(log, send, last));
      else if (!found.has(send.message)) open++;
    }
  }
  const unread = logs.find(log => log.acknowledged.length > 0 && finalPolls(log).length === 0);
  // Of our own runs, `coverage` says so.
  if (unread && isForeign(history.header)) {
    const missing = `no final poll of the log ${showKey(unread.key)} was answered, so lost messages cannot be found`;
    return withAdvice(history, missing, 'a poll');
  }
  if (open === 0) return isForeign(history.header) ? neverPolled(history, logs) : null;
  return `the final polls end before ${countOf(open, 'acknowledged message')}, but were not continued until nothing came, so a loss is not certain`;
}

/** The messages that a poll has returned, and that no empty answer has missed since. */
function stillThere(polls: readonly LogPoll[], mayBeCut: ReadonlySet<number>): ReadonlySet<number> {
  const found = new Set<number>();
  let end = Infinity;
  for (const { operation, start, entries } of polls.toReversed()) {
    if (!mayBeCut.has(operation.id)) end = Math.min(end, start);
    for (const { message, offset } of entries) if (offset < end) found.add(message);
  }
  return found;
}

/** The final polls of another tool may begin behind a message that nobody has seen. */
function neverPolled(history: History, logs: readonly Log[]): string | null {
  for (const { key, acknowledged: sends, polls } of logs) {
    const polled = new Set(polls.flatMap(({ entries }) => entries.map(({ offset }) => offset)));
    const send = sends.find(({ offset }) => !polled.has(offset));
    if (!send) continue;
    const missing = `no poll returned the message at offset ${send.offset} of the log ${showKey(key)}, so it may be lost`;
    return withAdvice(history, missing, 'a poll from there');
  }
  return null;
}

/** The sends that are not reached by the last poll of any node that asked for them. A message that has moved is not among them. */
function* notReached(log: Log, polls: readonly LogPoll[]): Generator<{ send: AcknowledgedSend; last: LogPoll[] }> {
  const shownAt = new Map(polls.flatMap(({ entries }) => entries.map(({ message, offset }) => [message, offset])));
  const ends = new Map(polls.map(poll => [poll, endOf(poll)]));
  const byNode = Array.from(groupBy(polls, ({ operation }) => operation.node).values(), notRepeated);
  for (const send of log.acknowledged) {
    const { operation, message, offset } = send;
    const last = byNode.flatMap(own => own[countWhile(own.length, at => (own[at]?.start ?? 0) <= offset) - 1] ?? []);
    const misses = (poll: LogPoll) => operation.return < poll.operation.call && (ends.get(poll) ?? 0) < offset;
    if (last.length > 0 && last.every(misses) && (shownAt.get(message) ?? offset) === offset) yield { send, last };
  }
}

/** Leaves out a poll if a later one asked for all the same offsets. So the starts of the others ascend. */
function notRepeated(polls: readonly LogPoll[]): readonly LogPoll[] {
  const kept: LogPoll[] = [];
  for (const poll of polls) {
    while (kept.length > 0 && (kept.at(-1) as LogPoll).start >= poll.start) kept.pop();
    kept.push(poll);
  }
  return kept;
}

/** The highest offset in the answer. */
function endOf({ entries }: LogPoll): number {
  return entries.reduce((end, { offset }) => Math.max(end, offset), Number.NEGATIVE_INFINITY);
}

function unseenMessage(log: Log, send: AcknowledgedSend, last: readonly LogPoll[]): Flaw {
  const earlier = log.polls.find(({ entries }) => entries.some(({ message }) => message === send.message));
  const ends = last.map(({ operation, start }) => `${atNode(operation)} has nothing from offset ${start} on`);
  const before = earlier ? ` ${atNode(earlier.operation)} had returned ${showValue(log.messages[send.message])}.` : '';
  return {
    key: log.key,
    explanation:
      `${acknowledged(send.operation)} with offset ${send.offset}, but in the end it is missing from the log ${showKey(log.key)}: ` +
      `${enumerate(ends)}.${before}`,
    operations: [send.operation.id, ...last.map(({ operation }) => operation.id)],
  };
}
