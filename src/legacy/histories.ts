/** The functions that hand histories and judgements to programs add the fields that 0.1.0 had. */
import { historyFromEvents as assemble } from '../history/assemble.ts';
import type { HistoryEvent, HistoryHeader } from '../history/event.ts';
import type { History } from '../history/history.ts';
import { formats as currentFormats } from '../history/read/format.ts';
import { type ReadOptions, readHistory as read } from '../history/read/read.ts';
import type { JudgeRequest } from '../check-runner/judge.ts';
import type { Judgement } from '../check-runner/judging.ts';
import type { JudgeOptions } from '../check-runner/workers.ts';
import { judgeFile } from '../orchestrator/judge-file.ts';
import { withBit } from '../history/upgrade/fault-records.ts';

const [jsonl, edn, jepsenLog, porcupine] = currentFormats;

/** The formats that `readHistory` accepts. */
export const formats = [
  { ...jsonl, reader: 'jsonl' },
  { ...edn, reader: 'edn' },
  { ...jepsenLog, reader: 'log' },
  { ...porcupine, reader: 'edn' },
] as const;

/**
 * Reads the history in a file. Gzip is recognised; `-` is standard input.
 *
 * Errors: `CANNOT_READ_HISTORY`, `MALFORMED_HISTORY` with the place, `UNKNOWN_FORMAT` when it cannot be guessed.
 */
export function readHistory(path: string, options: ReadOptions = {}): History {
  return withBits(read(path, options));
}

/** Assembles events into a history. Indexes must increase, but may have gaps. Errors: `MALFORMED_HISTORY`. */
export function historyFromEvents(header: HistoryHeader, events: Iterable<HistoryEvent>): History {
  return withBits(assemble(header, events));
}

export function withBits<H extends Pick<History, 'faults'>>(holder: H): H {
  return { ...holder, faults: holder.faults.map(withBit) };
}

/**
 * Checks the history in a file.
 *
 * Errors: those of reading (`CANNOT_READ_HISTORY`, `MALFORMED_HISTORY`, `HISTORY_TOO_LARGE`), of names (`UNKNOWN_CHECKER`,
 * `UNKNOWN_CONSISTENCY`, `UNKNOWN_MODEL`, `NO_SUCH_BEGINNING`, `NO_MODEL`, `NOTHING_TO_JUDGE`), and `UNSUPPORTED_OPERATION`.
 */
export async function judge(request: JudgeRequest, options: JudgeOptions = {}): Promise<Judgement> {
  return withNumericRecovery(withBits(await judgeFile(request, options)));
}

export function withNumericRecovery<H extends Pick<Judgement, 'availability'>>(holder: H): H {
  const { availability } = holder;
  return { ...holder, availability: { ...availability, recovery: numeric(availability.recovery) } };
}

/** For a duration that was a number in 0.1.0 and is an object since 1.0.0: arithmetic and comparisons keep working. */
export function numeric<D extends { readonly time: number }>(duration: D | null): D | null {
  return duration && Object.defineProperty({ ...duration }, 'valueOf', { value: () => duration.time });
}
