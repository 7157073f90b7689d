/**
 * Which words around an error belong to its bug, in any language. These rules apply from format 7 on.
 *
 * How it can mislead: a line without a level is judged by its words, and by whether the process has survived it before.
 */
import type { NodeName } from '../../base/names.ts';
import { record } from './foreign-lines.ts';
import type { LastError } from './last-error.ts';
import { failure, longestMessage, mayBeError, severityOfLine, stableText } from './log-line.ts';
import { causeWords, nativeFrame } from './traces.ts';

interface Log {
  readonly lines: readonly string[];
  readonly nodes: readonly NodeName[];
}

const trouble =
  /\b(abort|ahead|back(wards?)?\b|behind|bug|crash|damaged|deadlock|detected|died|differ|diverge|duplicate|empty|exceed|exhaust|expected|fatal|full\b|gap|impossible|inconsisten|invariant|killed|lost|must|negative|never|overlap|panic|regress|should|stale|stuck|terminated|twice|underflow|unreachable|unsupported|violat|wrong)|n't\b|!=/i;
const routine =
  /^\W*(get|put|post|set|add|cas|del(ete)?|read|write)( \S+){1,2}$|\b(accepted|applied|clos(ed|ing)|connected|done|finished|handled|heartbeat|listening|ok|ready|serv(ed|ing)|started|took)\b/i;
const recentLines = 200;

/** Whether the last line only happened to precede the end. A program that chooses an exit code, or prints frames, usually says why. */
export function isOrdinary({ isLastLine, message, frames, at }: LastError, log: Log, isSignal: boolean): boolean {
  if (!isLastLine) return false;
  const isBareAbort = isSignal && frames.length === 0;
  const wasSurvived = textsBefore(at, log).has(stableText(log.lines[at] ?? '', log.nodes));
  if (namesTrouble(message)) return isBareAbort && wasSurvived;
  return isBareAbort || wasSurvived || routine.test(message);
}

function textsBefore(at: number, { lines, nodes }: Log): ReadonlySet<string> {
  return new Set(lines.slice(Math.max(0, at - recentLines), at).map(line => stableText(line, nodes)));
}

function namesTrouble(text: string): boolean {
  return [failure, mayBeError, trouble].some(words => words.test(text));
}

/** What the message of a fingerprint omits: quoted names, the end of a long line, and further lines. */
export function detailsOfMessage(error: LastError, log: Log): readonly string[] {
  const end = stableText(error.message, log.nodes, Infinity).slice(longestMessage).slice(-longestMessage).trim();
  // Joined errors may come in any number and order.
  const rest = [...new Set([end, ...furtherLines(error, log)])].filter(text => /\p{L}/u.test(text)).toSorted();
  const names = [...new Set(quotedNames(error, log))].map(name => `of ${name}`);
  return rest.length > 0 ? [...names, rest.join(' / ')] : names;
}

const mostLines = 12;
/** Marks a place in the line above, which is an excerpt of source or data. */
const caret = /^\s*\^+$/;
const endOfMessage =
  /^\s*(?:goroutine \d|\[signal |runtime stack:|stack backtrace:|note: |thread '|Traceback |During handling|The above exception|Node\.js v|Usage\b|\+-)|^\s+at .*(?:\d|\))(?: \{)?$|^\s+left: |^\+ actual|\b(?:exited|killed by|terminated by|core dumped)\b/i;
/** These are followed by the state of the process, or by the values that were compared. */
const opensDump =
  /^(?:SIG[A-Z]+: |fatal error: |Fatal Python|FATAL ERROR|==\d+==|# )|Assertion (?:.* )?failed|ERR_ASSERTION\]: Expected|==> |Guru Meditation/;

function furtherLines({ at, message, frames, details = [] }: LastError, log: Log): readonly string[] {
  const { lines, nodes } = log;
  const first = lines[at] ?? '';
  if (opensDump.test(first)) return [];
  // Rust and C++ print the message on a second line.
  const isBelow = /panicked at \S+:$|^terminate called after/.test(first);
  const isTrace = isBelow || frames.length > 0 || details.some(detail => !detail.startsWith(causeWords));
  // A program may log the same error before it dies of it.
  const loggedAt = lines.findIndex((line, index) => index === at || line.endsWith(message));
  const survived = textsBefore(loggedAt, log);
  const isForeign = (line: string): boolean =>
    record.test(line) || severityOfLine(line) === 'routine' || survived.has(stableText(line, nodes));
  const isEnd = (line: string): boolean =>
    (endOfMessage.test(line) && !record.test(line)) || nativeFrame(line) !== null;
  // Other threads log into a trace, but a logger prints its message in one piece.
  const following = lines
    .slice(at + (isBelow ? 2 : 1), at + recentLines)
    .filter(line => line !== '' && (!isTrace || isEnd(line) || caret.test(line) || !isForeign(line)))
    .slice(0, mostLines);
  const end = following.findIndex(isEnd);
  const texts: string[] = [];
  for (const [index, line] of following.slice(0, end < 0 ? undefined : end).entries()) {
    // A credential may follow its name on the next line.
    const previous = following[index - 1] ?? message;
    if (/[:=]$/.test(previous) && stableText(`${previous} x`, [], Infinity).endsWith('#')) break;
    if (caret.test(following[index + 1] ?? '')) continue;
    const mayContinue =
      /^(\s|Caused by:)/.test(line) || namesTrouble(line) || (isTrace && (end >= 0 || !routine.test(line)));
    if (mayContinue && !isForeign(line)) texts.push(stableText(line, nodes));
    else if (!isTrace) break;
  }
  return texts;
}

/** Runtimes quote a name from the source after these words. */
const beforeName =
  /(?:has no attribute|NameError: name|local variable|import name|module named|(?:keyword|positional) argument:?|(?:undefined|call|object) method|Cannot (?:invoke|read field|assign field|destructure property)|ReferenceError: Cannot access|NullPointerException: .* (?:because|value of)) $/;
const beforeProperty = /(?:\((?:reading|setting)|Cannot (?:read|set|create|assign to read only) property|KeyError:) $/;

/** A property or key may be data. Node and Python print the failing line of source, which shows whether it is. */
function quotedNames({ message, details = [], at }: LastError, { lines, nodes }: Log): readonly string[] {
  const isSource = (index: number): boolean =>
    caret.test(lines[index + 1] ?? '') || /^[\s|]+File "/.test(lines[index - 1] ?? '');
  const source = lines[[at - 1, at - 2, at - 3].find(isSource) ?? -1] ?? '';
  const literals = Array.from(source.matchAll(/[.'"](#?[\w$]+)/g), match => match[1]);
  const errors = [message, ...details.filter(detail => detail.startsWith(causeWords))].join('\n');
  return [...errors.matchAll(/['"](#?[A-Za-z_$][\w$.]{0,80})['"([]/g)].flatMap(({ 1: name = '', index }) => {
    const before = errors.slice(0, index);
    const mayBeData = source.includes('[') || /\d/.test(name) || nodes.includes(name) || before.endsWith('KeyError: ');
    const isName = beforeName.test(before) || (beforeProperty.test(before) && (literals.includes(name) || !mayBeData));
    return isName ? name.replace(/\$\d+/g, '') : [];
  });
}
