/** The crash of a process: its fingerprint, and the lines of its log that explain it. */
import { constants } from 'node:os';
import type { Fingerprint, Reading } from '../../base/fingerprint.ts';
import type { NodeName } from '../../base/names.ts';
import { withoutBacktraces } from './backtraces.ts';
import { untangled } from './foreign-lines.ts';
import { earlierFormats, newestFormat } from './formats.ts';
import { lastErrorIn } from './last-error.ts';
import { stableText } from './log-line.ts';
import { detailsOfMessage, isOrdinary } from './message.ts';
import { causeWords, keptFrames } from './traces.ts';

export interface Crash {
  /** `n2 exited with code 1: <last log lines>` */
  readonly sentence: string;
  readonly fingerprint: Fingerprint;
  /** How often a node was restarted after it. Missing if it ended the run. */
  readonly restarts?: number;
  /** Set if the node may have exited on purpose. */
  readonly orderlyCode?: number;
}

export interface Death {
  readonly code?: number | null;
  readonly signal?: string | null;
  /** What the process printed last, without secrets. */
  readonly lines?: readonly string[];
}

const keptDetails = 4;
const longestFrame = 120;
/** Functions that only report the error of their caller. */
const reporter = /(^|\.|::)_*(\w*assert\w*|panic[fw]?|fatal[fw]?|abort|raise|die|must|check|invariant)$/i;
const abruptSignals: readonly string[] = ['SIGSEGV', 'SIGBUS', 'SIGILL', 'SIGFPE', 'SIGKILL', 'SIGPIPE', 'SIGTERM'];

export function fingerprintOf(death: Death, nodes: readonly NodeName[]): Fingerprint {
  const read = (format: number, lines = death.lines ?? []): Reading => {
    const reading = readCrash({ ...death, lines }, nodes, format);
    // Without the list, it would match any details.
    return { ...reading, details: reading.details ?? [], format };
  };
  const earlier = earlierFormats.map(format => read(format));
  // Format 5 had Rust's backtraces only if the user asked for them.
  const plain = withoutBacktraces(death.lines ?? []);
  return { ...read(newestFormat), earlier: plain ? [...earlier, read(5, plain)] : earlier };
}

/** By the rules of one format. Read `formats.ts` before you change what this returns. */
export function readCrash(death: Death, nodes: readonly NodeName[], format = newestFormat): Reading {
  const { code = null, signal, lines: printed = [] } = death;
  const lines = format >= 6 ? untangled(printed, format) : printed;
  // Shells and container engines report a signal as 128 plus its number.
  const named = signal ?? Object.entries(constants.signals).find(([, number]) => number + 128 === code)?.[0];
  const exit = named ?? (code === null ? '' : `code ${code}`);
  const error = lastErrorIn(lines, { isAbrupt: abruptSignals.includes(exit), format });
  const isUnrelated = format >= 7 && error && exit && isOrdinary(error, { lines, nodes }, named !== undefined);
  const message = isUnrelated ? '' : stableText(error?.message ?? '', nodes);
  const frames = [...new Set(error?.frames)]
    .filter(frame => frame !== '' && !reporter.test(frame))
    .slice(0, keptFrames)
    .map(frame => frame.slice(0, longestFrame));
  // Only the text of an error holds values. The other details are names from the source.
  const details = (error?.details ?? [])
    .slice(0, keptDetails)
    .map(detail => (detail.startsWith(causeWords) ? stableText(detail, nodes) : detail.slice(0, longestFrame)));
  if (format >= 7 && error && message) details.unshift(...detailsOfMessage(error, { lines, nodes }));
  const isSilent = !message && frames.length === 0;
  return {
    ...((exit || isSilent) && { exit: exit || 'unknown' }),
    ...(message && { message }),
    ...(frames.length > 0 && { frames }),
    ...(format >= 6 && details.length > 0 && { details }),
    ...(format >= 6 && (isSilent || error?.isGeneric) && { weak: true }),
  };
}

const shownLines = 10;
const linesFromError = 8;
const longDump = 100;

/** The end of a sentence. The usage or a stack trace may follow an error, so an error before the last lines is shown too. */
export function lastWordsOf(printed: readonly string[]): string {
  const lines = untangled(printed);
  if (lines.length <= 1) return lines[0] ?? 'it printed nothing';
  const lastFrom = Math.max(0, lines.length - shownLines);
  const at = lastErrorIn(lines)?.at ?? lastFrom;
  // The end of a long dump says nothing about the error.
  if (lastFrom - at > longDump) return `its log:\n${[...lines.slice(at, at + shownLines), '...'].join('\n')}`;
  const error = lines.slice(at, Math.min(at + linesFromError, lastFrom));
  const gap = error.length > 0 && at + error.length < lastFrom ? ['...'] : [];
  // The frames of an exception that wraps the error would stand above it.
  const last = lines.slice(lastFrom).filter((line, index) => lastFrom + index >= at || !/^\s+at /.test(line));
  return `the last lines of its log:\n${[...error, ...gap, ...last].join('\n')}`;
}
