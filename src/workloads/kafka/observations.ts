/**
 * The sends and polls of append-only logs.
 *
 * A message is *known* at an offset when a send was acknowledged with this offset, or a poll returned the message there. Keys
 * are compared as text, because the answer to a poll has them as member names.
 */
import { addTo } from '../../base/group-by.ts';
import { isJsonObject } from '../../base/json-object.ts';
import { showValue } from '../../base/text.ts';
import { wrongAnswer } from '../../checker/flaws/answers.ts';
import type { Flaws } from '../../checker/flaws/flaws.ts';
import { showRequest } from '../../checker/flaws/words.ts';
import { UnsupportedOperation } from '../../checker/unsupported.ts';
import type { History } from '../../history/history.ts';
import { Interner } from '../../history/json/intern.ts';
import type { Operation } from '../../history/operation.ts';

/** One log. Messages are indexes into `messages`, which all logs share. */
export interface Log {
  readonly key: string;
  readonly messages: readonly unknown[];
  /** Sends that may have taken effect, by message. */
  readonly sends: Map<number, Operation[]>;
  /** Sends that failed, by message. */
  readonly failed: Map<number, Operation>;
  /** Acknowledged sends, in order of invocation. */
  readonly acknowledged: AcknowledgedSend[];
  /** The answered polls that asked for this log. */
  readonly polls: LogPoll[];
  /** For each offset the messages that are known there, each with the first operation that shows it. */
  readonly known: Map<number, Map<number, Operation>>;
  /** The offsets of `known`, in ascending order. */
  offsets: readonly number[];
}

export interface AcknowledgedSend {
  readonly operation: Operation;
  readonly message: number;
  readonly offset: number;
}

/** The answer of a poll for one log. */
export interface LogPoll {
  readonly operation: Operation;
  /** The offset from which the poll asked for messages. */
  readonly start: number;
  readonly entries: readonly LogEntry[];
}

export interface LogEntry {
  readonly offset: number;
  readonly message: number;
}

export interface LogObservations {
  readonly logs: readonly Log[];
  readonly polls: number;
}

export function observeLogs(history: History, flaws: Flaws<'malformed-answer'>): LogObservations {
  const table = new Interner<unknown>();
  const logs = new Map<string, Log>();
  let polls = 0;
  const logOf = (key: string): Log => {
    let log = logs.get(key);
    if (!log) logs.set(key, (log = emptyLog(key, table.values)));
    return log;
  };
  for (const operation of history.operations) {
    let problem: string | null = null;
    if (operation.f === 'send') {
      problem = noteSend(logOf(String(operation.key)), operation, table.id(operation.input, true));
    } else if (operation.f === 'poll' && operation.outcome === 'ok') {
      polls++;
      problem = notePoll(operation, logOf, table);
    }
    if (problem !== null) flaws.add('malformed-answer', () => wrongAnswer(operation, problem));
  }
  for (const log of logs.values()) collectKnown(log);
  return { logs: [...logs.values()], polls };
}

/** The argument of a poll or a commit, `{"a": 3}`, as pairs. Throws `UnsupportedOperation` for anything else. */
export function offsetsAsked(operation: Operation): readonly (readonly [string, number])[] {
  const { input } = operation;
  const entries = isJsonObject(input) ? Object.entries(input) : null;
  if (entries !== null && entries.every((entry): entry is [string, number] => typeof entry[1] === 'number')) {
    return entries;
  }
  throw new UnsupportedOperation(`${showRequest(operation)} (#${operation.id}) names no offsets, such as {"a": 3}`, {
    event: operation.call,
    hint: 'the checker "kafka" judges send, poll, commit_offsets and list_committed_offsets',
  });
}

function emptyLog(key: string, messages: readonly unknown[]): Log {
  const [sends, failed, known] = [new Map(), new Map(), new Map()];
  return { key, messages, sends, failed, acknowledged: [], polls: [], known, offsets: [] };
}

function noteSend(log: Log, operation: Operation, message: number): string | null {
  if (operation.outcome === 'fail') {
    if (!log.failed.has(message)) log.failed.set(message, operation);
    return null;
  }
  addTo(log.sends, message, operation);
  if (operation.outcome !== 'ok') return null;
  const { output } = operation;
  if (!isOffset(output)) return `acknowledged a send with ${showValue(output)}, which is not an offset`;
  log.acknowledged.push({ operation, message, offset: output });
  return null;
}

/** A log that is missing in the answer has no new messages. */
function notePoll(operation: Operation, logOf: (key: string) => Log, table: Interner<unknown>): string | null {
  const asked = offsetsAsked(operation);
  const answer = operation.output;
  if (!isJsonObject(answer)) return `answered a poll with ${showValue(answer)}, which names no logs`;
  const batches = new Map(Object.entries(answer));
  let problem: string | null = null;
  for (const [key, start] of asked) {
    const entries = entriesOf(batches.get(key) ?? [], table);
    batches.delete(key);
    if (entries === null) problem ??= `answered a poll of ${key} with something else than pairs of offset and message`;
    else logOf(key).polls.push({ operation, start, entries });
  }
  const unasked = [...batches.keys()];
  if (unasked.length > 0) problem ??= `answered a poll with the log ${unasked[0]}, which was not asked for`;
  return problem;
}

function entriesOf(batch: unknown, table: Interner<unknown>): readonly LogEntry[] | null {
  if (!Array.isArray(batch)) return null;
  const entries: LogEntry[] = [];
  for (const pair of batch as readonly unknown[]) {
    if (!Array.isArray(pair) || pair.length !== 2 || !isOffset(pair[0])) return null;
    entries.push({ offset: pair[0], message: table.id(pair[1], true) });
  }
  return entries;
}

function isOffset(value: unknown): value is number {
  return Number.isSafeInteger(value);
}

/** Leaves out messages that were never sent: phantoms say nothing about the contents of a log. */
function collectKnown(log: Log): void {
  for (const { operation, message, offset } of log.acknowledged) know(log, { offset, message }, operation);
  for (const { operation, entries } of log.polls) {
    for (const entry of entries) if (log.sends.has(entry.message)) know(log, entry, operation);
  }
  log.offsets = [...log.known.keys()].toSorted((left, right) => left - right);
}

function know(log: Log, { offset, message }: LogEntry, operation: Operation): void {
  const messages = log.known.get(offset);
  if (!messages) log.known.set(offset, new Map([[message, operation]]));
  else if (!messages.has(message)) messages.set(message, operation);
}
