/**
 * Defects of a text that is appended to (`kv`): an acknowledged append that is missing, a text that had been replaced, one
 * that nobody can have written.
 */
import { countEach } from '../../../base/group-by.ts';
import { countOf, showValue } from '../../../base/text.ts';
import type { Operation } from '../../../history/operation.ts';
import { type Defect, fromNowhere, mayHaveHappened, type Question } from './defect.ts';

export function textDefect(question: Question): Defect | null {
  const { late, part, words, initial = '' } = question;
  if (late.f !== 'get') return null;
  if (typeof late.output !== 'string') {
    const text = `${words.impossible(late)}what a get returns is a text, and ${showValue(initial)} where nothing had been put.`;
    return { shape: 'not-a-text', violation: 'malformed-answer', text, operations: [late] };
  }
  const written = part.filter(one => one.f !== 'get' && mayHaveHappened(one) && one.call < late.return);
  return (
    unwritten(question, written) ??
    neverMade(question, written) ??
    missing(question, written) ??
    replaced(question, written)
  );
}

/** Whether a put with any appends after it, in whichever order and however often, makes the text that was read. */
function spells({ late, initial = '' }: Question, writes: readonly Operation[]): boolean {
  const text = String(late.output);
  const textsOf = (f: string) => writes.flatMap(one => (one.f === f ? [String(one.input)] : []));
  const appended = new Set(textsOf('append'));
  const lengths = new Set(Array.from(appended, ({ length }) => length));
  const ends = new Set([String(initial), ...textsOf('put')].flatMap(put => (text.startsWith(put) ? [put.length] : [])));
  for (const end of ends) {
    for (const length of lengths)
      if (end + length <= text.length && appended.has(text.slice(end, end + length))) ends.add(end + length);
  }
  return ends.has(text.length);
}

/** The failed writes that would make the text that was read: each alone, or else some together, of which none can be left out. */
function failedSources(question: Question, written: readonly Operation[]): readonly Operation[] {
  const { late, part } = question;
  const failed = part.filter(
    one =>
      !mayHaveHappened(one) &&
      one.f !== 'get' &&
      one.call < late.return &&
      String(late.output).includes(String(one.input)),
  );
  const alone = failed.slice(-fewCited).filter(one => spells(question, [...written, one]));
  if (alone.length > 0 || !spells(question, [...written, ...failed])) return alone;
  const needed = new Set(failed);
  for (const one of failed) {
    needed.delete(one);
    if (!spells(question, [...written, ...needed])) needed.add(one);
  }
  return [...needed];
}

function neverMade(question: Question, written: readonly Operation[]): Defect | null {
  if (spells(question, written)) return null;
  const sentence = 'nothing that had been put or appended by then makes that text';
  return fromNowhere(question, { noun: 'text', sentence }, failedSources(question, written).at(-1));
}

/** Acknowledged before the get began, and no put may have wiped it out since. */
function missing({ late, words }: Question, written: readonly Operation[]): Defect | null {
  const lastPut = Math.max(-Infinity, ...written.filter(({ f }) => f === 'put').map(put => put.return));
  const lost = written.find(
    one =>
      one.f === 'append' &&
      one.outcome === 'ok' &&
      one.return < late.call &&
      one.call > lastPut &&
      !String(late.output).includes(String(one.input)),
  );
  if (!lost) return null;
  const text = `${words.impossible(late)}${words.before(lost, late)}, and nothing was put since.`;
  return { shape: 'lost-append', violation: 'stale-read', text, operations: [lost, late] };
}

/** A put had been acknowledged, and the text does not begin like any that may have been put since. */
function replaced({ late, words }: Question, written: readonly Operation[]): Defect | null {
  const puts = written.filter(({ f }) => f === 'put');
  const certain = puts.filter(put => put.outcome === 'ok' && put.return < late.call);
  const [newest] = certain.toSorted((one, other) => other.call - one.call);
  if (!newest) return null;
  const since = puts.filter(put => put.return >= newest.call);
  const grows = written.length > puts.length;
  if (since.some(({ input }) => (grows ? String(late.output).startsWith(String(input)) : late.output === input)))
    return null;
  const beginnings = [...new Set(since.map(put => showValue(put.input)))];
  const one = beginnings.length > fewNamed ? `one of ${beginnings.length} texts` : beginnings.join(' or ');
  const text = `${words.impossible(late)}${words.before(newest, late)}, and from then on every text ${grows ? 'begins with' : 'is'} ${one}.`;
  return { shape: 'stale-text', violation: 'stale-read', text, operations: [...since.slice(0, fewCited), late] };
}

/** A letter occurs more often than in all that may have been written. */
function unwritten(question: Question, written: readonly Operation[]): Defect | null {
  const { late, initial = '' } = question;
  const available = countEach(
    [initial, ...written.map(({ input }) => input)].flatMap(text => Array.from(String(text))),
  );
  for (const [letter, count] of countEach(String(late.output))) {
    const most = available.get(letter) ?? 0;
    if (count <= most) continue;
    const often =
      most === 0 ? ', and in nothing' : ` ${countOf(count, 'time')}, and only ${countOf(most, 'time')} in all`;
    const sentence = `${showValue(letter)} is in it${often} that ${initial === '' ? '' : 'was there at first or '}had been put or appended by then`;
    const source = failedSources(question, written).findLast(({ input }) => String(input).includes(letter));
    const defect = fromNowhere(question, { noun: 'text', sentence }, source);
    return { ...defect, operations: [...(most > 0 ? written.slice(-fewCited) : []), ...defect.operations] };
  }
  return null;
}

const fewCited = 8;
const fewNamed = 4;
