/**
 * How numbers, times and foreign text are written in reports: on the pages, on the terminal and in Markdown.
 */
import { countOf, showCount } from '../base/text.ts';
import { nanosPerMs, nanosPerSecond } from '../base/time.ts';
import { eventSpan } from './data.ts';

export const nanosPerMicro = 1e3;

/** A length of time: `812 µs`, `4.20 ms`, `1.53 s`, `2 min 5 s`. */
export function showDuration(nanos: number): string {
  if (!Number.isFinite(nanos)) return 'never';
  if (nanos < nanosPerMs) return `${Math.round(nanos / nanosPerMicro)} µs`;
  if (nanos < nanosPerSecond) return `${threeDigits(nanos / nanosPerMs)} ms`;
  const seconds = nanos / nanosPerSecond;
  if (seconds < 120) return `${threeDigits(seconds)} s`;
  return `${Math.floor(Math.round(seconds) / 60)} min ${Math.round(seconds) % 60} s`;
}

export function showMs(ms: number): string {
  return showDuration(ms * nanosPerMs);
}

/** A length of time in a run. Where a history has no times, `12 events`. */
export function showElapsed(nanos: number, hasTimes: boolean): string {
  return hasTimes ? showDuration(nanos) : countOf(Math.round(nanos / eventSpan), 'event');
}

/** A length of time that is a round number, for axes and steps: `20 ms`, `1,000 s`. */
export function showRoundDuration(nanos: number): string {
  const [unit, name] = units.find(([size]) => nanos > 0.999 * size) ?? [1, 'ns'];
  return `${showCount(Math.round(nanos / unit))} ${name}`;
}

const units = [
  [nanosPerSecond, 's'],
  [nanosPerMs, 'ms'],
  [nanosPerMicro, 'µs'],
] as const;

/** A moment of the run: `13.609 s`. Where a history has no times, `event 17`. */
export function showTime(nanos: number, hasTimes: boolean): string {
  if (!hasTimes) return `event ${Math.round(nanos / eventSpan)}`;
  return `${(nanos / nanosPerSecond).toFixed(3)} s`;
}

/** `03:12:07.045`, in UTC. `zeroMs` is the wall-clock time of the run's beginning. */
export function showClock(nanos: number, zeroMs: number): string {
  const ms = Math.round(zeroMs + nanos / nanosPerMs);
  const part = (unitMs: number, most: number): string =>
    String(Math.floor(ms / unitMs) % most).padStart(most > 60 ? 3 : 2, '0');
  return `${part(3_600_000, 24)}:${part(60_000, 60)}:${part(1000, 60)}.${part(1, 1000)}`;
}

/** `between 2.000 s and 2.110 s (03:12:07.045 to 03:12:07.155 UTC)` */
export function incidentInWords({ from, to }: { readonly from: number; readonly to: number }, zeroMs?: number): string {
  const ends = showTime(from, true) === showTime(to, true) ? [to] : [from, to];
  const clock = zeroMs === undefined ? '' : ` (${ends.map(time => showClock(time, zeroMs)).join(' to ')} UTC)`;
  return `${ends.length === 1 ? 'at' : 'between'} ${ends.map(time => showTime(time, true)).join(' and ')}${clock}`;
}

export const monthNames = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** `2026-11-21 03:12:07 UTC`; null when the history does not say when it was recorded. */
export function showStart({ startedAt }: { readonly startedAt: string }): string | null {
  return startedAt.startsWith('1970') ? null : `${startedAt.replace('T', ' ').slice(0, 19)} UTC`;
}

/** `process 3 on n1`; `node` is "" for a process that is not bound to one. */
export function showProcess(process: number, node: string): string {
  return node === '' ? `process ${process}` : `process ${process} on ${node}`;
}

function threeDigits(value: number): string {
  return value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2);
}

/** Characters that act instead of being visible: control characters, text direction, zero width. */
const invisible =
  /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]/g;
const lone = /[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g;

/**
 * Text from a store or a file, in a form that shows every character and cannot disturb the text around it: invisible
 * characters become `␀` or `⟨U+202E⟩`, and text of more than `longest` characters is cut.
 */
export function showForeign(text: string, longest = 200): string {
  const short = text.length > longest ? `${text.slice(0, longest)}…` : text;
  return short.replaceAll(invisible, visible).replaceAll(lone, visible);
}

function visible(character: string): string {
  const code = character.charCodeAt(0);
  if (code < 0x20) return String.fromCharCode(0x2400 + code);
  return `⟨U+${code.toString(16).toUpperCase().padStart(4, '0')}⟩`;
}
