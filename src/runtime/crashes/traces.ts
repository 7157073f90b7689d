/**
 * Reads the stack traces of Go, Rust, the JVM, Node, Python, C and C++. Frames of the language's own libraries are omitted, and so are
 * the numbers and hashes that a compiler adds to names. `test/runtime/crashes/record.mjs` records real examples.
 */
import { posix } from 'node:path';

export interface Trace {
  /** Of a chain of errors, the original one. */
  readonly message: string;
  /** The innermost first. */
  readonly frames: readonly string[];
  /** How many lines it has. */
  readonly length: number;
  /** The line with the message. @default the first */
  readonly messageAt?: number;
}

/** Returns the trace that begins with the first of these lines, if there is one. */
type Reader = (lines: readonly string[]) => Trace | null;

export const traceReaders: readonly Reader[] = [goTrace, rustTrace, pythonTrace, pythonFault, exceptionTrace];

function goTrace(lines: readonly string[]): Trace | null {
  const message = /^(?:panic: |fatal error: |(?=SIG[A-Z]+: ))(.*?)(?: \[recovered.*\])?$/.exec(lines[0] ?? '')?.[1];
  const header = message === undefined ? -1 : lines.findIndex(line => /^goroutine [1-9].*\]:$/.test(line));
  if (message === undefined || header < 0) return null;
  const length = endOf(lines, header + 1, /^\t|\)$|^created by /);
  const names = captured(lines.slice(header + 1, length), /^(\S+)\([^()]*\)$/);
  // A deferred function that panics again is above the original panic.
  const frames = names
    .slice(names.lastIndexOf('panic') + 1)
    .filter(name => !/^(runtime|internal|log|sync|syscall|reflect)[./]|\/(zap|logrus|zerolog|[gk]log)\b/.test(name))
    .map(name => posix.basename(name).replace(/\.(func|gowrap|deferwrap)\d.*|\[\.\.\.\]/g, ''));
  return { message, frames, length };
}

/** Without `RUST_BACKTRACE`, the file stands in for the frames. Before Rust 1.73, the message was on the first line. */
function rustTrace(lines: readonly string[]): Trace | null {
  const opening = /thread '.*' (?:\(\d+\) )?panicked at (?:'(.*)', )?(\S+?):\d+:\d+:?$/.exec(lines[0] ?? '');
  if (!opening) return null;
  const [, message = lines[1] ?? '', file = ''] = opening;
  const header = lines.slice(0, 10).indexOf('stack backtrace:');
  const length = header < 0 ? 2 : endOf(lines, header + 1, /^\s+(\d+:|at) /);
  const frames = captured(lines.slice(0, length), /^\s+\d+: +(?:0x\w+ - )?(.*)/)
    .map(name => name.replace(/::h[\da-f]{16}$|\[[\da-f]{8,}\]|::\{+closure[#\d]*\}+/g, ''))
    .filter(name => !/^<*(std|core|alloc|tokio|__rustc)::|^rust_|^<unknown>|^<[^:]* as (std|core)::/.test(name));
  return { message, frames: frames.length > 0 ? frames : [posix.basename(file)], length };
}

function pythonTrace(all: readonly string[]): Trace | null {
  // The members of an exception group are indented.
  const margin = /^( +\| )?Traceback \(most recent call last\):$/.exec(all[0] ?? '');
  if (!margin) return null;
  const lines = all.map(line => line.slice(margin[1]?.length));
  const messageAt = endOf(lines, 1, /^\s/);
  const stack = lines.slice(1, messageAt);
  const error = lines[messageAt] ?? '';
  const assertion = error === 'AssertionError' ? captured(stack, /^\s+assert (.*)/).slice(-1) : [];
  const own = { message: [error, ...assertion].join(': '), frames: pythonFrames(stack).toReversed(), messageAt };
  const nextAt = messageAt + 4;
  const isCause = lines[messageAt + 2]?.startsWith('The above exception was the direct cause');
  const next = isCause ? pythonTrace(all.slice(nextAt)) : null;
  if (!next) return { ...own, length: messageAt + 1 };
  return { ...own, frames: [...own.frames, ...next.frames], length: nextAt + next.length };
}

function pythonFault(lines: readonly string[]): Trace | null {
  const message = /^Fatal Python error: (.*)/.exec(lines[0] ?? '')?.[1];
  if (message === undefined) return null;
  const from = Math.max(1, lines.findIndex(line => line.startsWith('Current thread')) + 1);
  const length = endOf(lines, from, /^\s/);
  return { message, frames: pythonFrames(lines.slice(from, length)), length };
}

function pythonFrames(lines: readonly string[]): readonly string[] {
  const own = lines.filter(line => !/\/lib(64)?\/python[\d.]+\/(?!\w+-packages)|"<frozen /.test(line));
  return captured(own, /^\s+File ".*", line \d+,? in (\S+)/);
}

const exceptionOpening =
  /^(?:Exception in thread ".*?" |Caused by: )?((?:(?:[\w$]+\.)+[A-Z][\w$]*|[\w$]*(?:Error|Exception))(?:$|:.*| \[.*))/;
const exceptionFrame = /^\s+at /;

/** The JVM and Node have nearly the same format. */
function exceptionTrace(lines: readonly string[]): Trace | null {
  const [first = '', second = ''] = lines;
  const isOpening = /^\S/.test(first) && exceptionFrame.test(second);
  const error = exceptionOpening.exec(first)?.[1] ?? (isOpening ? first : undefined);
  if (error === undefined) return null;
  const from = lines.findIndex((line, at) => at > 0 && (exceptionFrame.test(line) || exceptionOpening.test(line)));
  if (from > 30 || !exceptionFrame.test(lines[from] ?? '')) return null;
  const own = lines
    .slice(from, endOf(lines, from, exceptionFrame))
    .filter(
      line => !/at (java|javax|jdk|sun|kotlin|scala)\.|\(node:|\(<anonymous>\)|\$\$Lambda|\.access\$\d/.test(line),
    );
  const frames = captured(own, /at (?:async |new )?(?:[^\s(]*\/)?([^\s(]+)(?: \[as .*\])? ?\(/).map(name =>
    withoutPackage(name).replace(/lambda\$|\$\d+/g, ''),
  );
  const length = endOf(lines, from, /^\s+[\w.[]/);
  const cause = lines[length]?.startsWith('Caused by: ') ? exceptionTrace(lines.slice(length)) : null;
  if (!cause) return { message: withoutPackage(error), frames, length };
  return {
    message: cause.message,
    frames: [...cause.frames, ...frames],
    length: length + cause.length,
    messageAt: length + (cause.messageAt ?? 0),
  };
}

function withoutPackage(name: string): string {
  return name.replace(/^([a-z]\w*\.)+(?=[A-Z])/, '');
}

const nativeFormats: readonly RegExp[] = [
  // Sanitizers and gdb: `#1 0x55 in apply(int) store.cc:7`
  /^\s*#\d+ +(?:0x[\da-f]+ +)?(?:in )?(.*)/,
  // glibc: `./store(apply+0x2c)[0x55]`
  /^[^(]*(?:\((.*?)(?:\+0x[\da-f]+)?\))? ?\[0x[\da-f]+\]$/,
  // glog and Abseil: `@ 0x55 apply()`
  /^\s*@ +0x[\da-f]+ +(?:\d+ +)?(.*)/,
  // `1. apply(int) @ 0x55`
  /\b\d+\. (?:\S+:\d+: )?(.*) @ 0x[\da-f]+/,
  // The JVM's fatal error: `# C  [libstore.so+0x2c]  apply+0xc`
  /^# [CVj] +(?:\[.*?\])? *([^+]*)/,
];
const nativeLibrary =
  /^(_[^Z]|_ZN?K?St|std::|operator |google::|absl::|gsignal|pthread_kill|mem(cpy|move|set|cmp)|str(len|cmp)|free$|malloc$)|sig\w*handler|(stack|back)_?trace|Exception::/i;

/**
 * C and C++ programs print their frames themselves, apart from the error. Returns the function on this line: empty if it is not the
 * store's or has no name, and null if the line is no frame.
 */
export function nativeFrame(line: string): string | null {
  const match = line.includes('0x') && nativeFormats.map(format => format.exec(line)).find(Boolean);
  if (!match) return null;
  const symbol = (match[1] ?? '').replaceAll('(anonymous namespace)::', '');
  if (nativeLibrary.test(symbol.split('(')[0] ?? '') || /\/lib(c|pthread|stdc\+\+)[.-]/.test(line)) return '';
  return /[\w:~]+(?=[(<])|^[\w:~]+/.exec(demangled(symbol))?.[0] ?? '';
}

/** Only the name: `_ZN5Store5applyEi` is `Store::apply`. */
function demangled(symbol: string): string {
  const names: string[] = [];
  let rest = /^_Z[NKL]*(.*)/.exec(symbol)?.[1] ?? '';
  for (let size = /^\d+/.exec(rest)?.[0]; size; size = /^\d+/.exec(rest)?.[0]) {
    const end = size.length + Number(size);
    names.push(rest.slice(size.length, end));
    rest = symbol.startsWith('_ZN') ? rest.slice(end) : '';
  }
  return names.join('::') || symbol;
}

/** The first line from `from` on that does not match. */
function endOf(lines: readonly string[], from: number, pattern: RegExp): number {
  const end = lines.findIndex((line, at) => at >= from && !pattern.test(line));
  return end < 0 ? lines.length : end;
}

function captured(lines: readonly string[], pattern: RegExp): readonly string[] {
  return lines.flatMap(line => pattern.exec(line)?.[1] ?? []);
}
