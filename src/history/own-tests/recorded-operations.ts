/**
 * Operations that tests have recorded themselves, in `ordeal.jsonl` beside what the SDKs report: the lines of our own histories, with
 * `time` in nanoseconds since 1970. One line names the model: `{"model": "cas-register"}`.
 *
 * Nobody saw all of them, so no recorder could order them. But the containers of an engine share the clock of its machine, and the
 * time of an invocation was taken before the request was sent, and that of a completion after the answer had arrived. So the interval
 * of an operation may be too wide, but never too narrow.
 *
 * The files are read one after the other while tests may go on. So what happened after the first of them was read is left out: of what
 * came before it, every invocation is in a file already, because it was written down before the request was sent.
 *
 * How it can mislead: the order is wrong if somebody sets the clock back or forward meanwhile.
 */
import { parseJsonObject } from '../../base/json-object.ts';
import type { Nanos, NodeName, ProcessId } from '../../base/names.ts';
import type { CompletionEvent, InvokeEvent } from '../event.ts';
import { memberOffset } from '../json/scan.ts';
import { jsonHindrance } from '../json/storable.ts';
import { Malformed, malformedHistory } from '../malformed.ts';
import { decodeOperation } from '../record/codec.ts';
import { Members } from '../record/members.ts';

/** A text that was found in a container. */
export interface ReportedText {
  readonly container: NodeName;
  readonly path: string;
  readonly text: string;
}

export interface RecordedOperations {
  readonly model: string;
  /** In the order of their times, which count from the begin. Their indexes have no meaning yet. */
  readonly events: readonly (InvokeEvent | CompletionEvent)[];
}

/** What a process of a file does. It gets a new number after an operation whose outcome is unknown. */
interface Running {
  readonly process: ProcessId;
  readonly isOpen: boolean;
  readonly hasRetired: boolean;
  readonly time: Nanos;
}

export interface RecordedSpan {
  /** The moment from which times count, in nanoseconds since 1970. */
  readonly begin: bigint;
  /** When the first file was read. */
  readonly end: Nanos;
}

/** Null when nothing was recorded. Throws `MALFORMED_HISTORY`. */
export function recordedOperations(
  texts: readonly ReportedText[],
  { begin, end }: RecordedSpan,
): RecordedOperations | null {
  const models = new Set<string>();
  const events: (InvokeEvent | CompletionEvent)[] = [];
  let processes = 0;
  for (const { container, path, text } of texts) {
    /** By what the file calls the process. */
    const running = new Map<number | string, Running>();
    const lines = text.split('\n');
    for (const [index, line] of lines.entries()) {
      // Its process was killed while it wrote the last line.
      if (line.trim() === '' || index === lines.length - 1) continue;
      try {
        const raw = parseJsonObject(line);
        if (raw === null) throw new Malformed('the line is not a JSON object');
        if ('model' in raw) {
          models.add(new Members(raw).string('model'));
          continue;
        }
        const { process: name, value = null } = raw;
        const hindrance = jsonHindrance(value, 'value');
        if (hindrance !== null) throw new Malformed(hindrance, { key: 'value' });
        if (typeof name !== 'number' && typeof name !== 'string') {
          throw new Malformed('"process" must be a number or a name', { key: 'process' });
        }
        const time = timeIn(line, begin);
        const event = decodeOperation(new Members({ ...raw, index: 0, process: 0, time, node: container }));
        const next = following(event, running.get(name), { name, free: processes });
        processes = Math.max(processes, next.process + 1);
        running.set(name, next);
        events.push({ ...event, process: next.process });
      } catch (error) {
        if (!(error instanceof Malformed)) throw error;
        throw malformedHistory(error, { file: `${path} in ${container}`, line: index + 1 });
      }
    }
  }
  if (events.length === 0) return null;
  return { model: onlyOne(models), events: events.filter(({ time }) => time <= end).toSorted(byTime) };
}

/** At the same moment, operations overlap. */
function byTime(one: InvokeEvent | CompletionEvent, other: InvokeEvent | CompletionEvent): number {
  return one.time - other.time || Number(other.type === 'invoke') - Number(one.type === 'invoke');
}

/** A number in JavaScript has too few digits for the nanoseconds since 1970. */
function timeIn(line: string, begin: bigint): Nanos {
  const [digits] = /^\d{19}\b/.exec(line.slice(memberOffset(line, 'time') ?? line.length)) ?? [];
  if (digits !== undefined) return Number(BigInt(digits) - begin);
  throw new Malformed('"time" must be the nanoseconds since 1970', { key: 'time', hint: 'time.time_ns() in Python' });
}

function following(
  { type, time }: InvokeEvent | CompletionEvent,
  before: Running | undefined,
  { name, free }: { readonly name: number | string; readonly free: ProcessId },
): Running {
  if (before && time <= before.time) {
    throw new Malformed(`the clock of process ${name} has not advanced since its last line`, { key: 'time' });
  }
  if (type !== 'invoke') {
    if (before?.isOpen) return { ...before, isOpen: false, hasRetired: type === 'info', time };
    throw new Malformed(`process ${name} completes an operation that it has not begun`, { key: 'type' });
  }
  // An operation may be open because its process was killed, and another one has its number now.
  const isNew = !before || before.isOpen || before.hasRetired;
  return { process: isNew ? free : before.process, isOpen: true, hasRetired: false, time };
}

function onlyOne(models: ReadonlySet<string>): string {
  const [model, ...others] = models;
  if (model !== undefined && others.length === 0) return model;
  const message =
    model === undefined
      ? 'the operations that the tests have recorded have no model'
      : `the operations that the tests have recorded have several models: ${[...models].join(', ')}`;
  throw malformedHistory(new Malformed(message, { hint: 'one line must name the model: {"model": "cas-register"}' }));
}
