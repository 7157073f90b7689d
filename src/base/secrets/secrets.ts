/**
 * The secrets of this process: values that a configuration took from the environment. Wherever text leaves the process,
 * `hide` puts the name of the variable in place of its value.
 *
 * There is one list for the whole process, as there is one environment. So a new place that writes text needs nothing but
 * `hide`. Equal values get equal names, so a history says the same as before.
 *
 * A value is also found URL-encoded, escaped as in JSON or HTML, in hexadecimal and in base64, each alone or in a longer text.
 *
 * How it can mislead: what a program hashed, compressed, encrypted or encoded in another way is not found. A number is never replaced,
 * only text.
 */
import { isJsonObject } from '../json-object.ts';

/** Shorter values stand in too many texts by chance. */
export const shortestSecret = 6;

interface Secret {
  readonly name: string;
  readonly value: string;
}

interface Search {
  readonly names: readonly string[];
  readonly pattern: RegExp;
  /** The values in base64. */
  readonly encoded: readonly Secret[];
}

let secrets: readonly Secret[] = [];
let forAll: Search | null = null;
let forUnusual: Search | null = null;

/** From now on, `hide` replaces the value by `${name}`. Disposing of the result ends that. */
export function keepSecret(name: string, value: string): Disposable {
  const secret: Secret = { name, value };
  const isKnown = value.length < shortestSecret || secrets.some(other => other.value === value);
  if (!isKnown) replaceSecrets([...secrets, secret]);
  return { [Symbol.dispose]: () => replaceSecrets(secrets.filter(other => other !== secret)) };
}

/** Whether there is anything to hide. */
export function hasSecrets(): boolean {
  return forAll !== null;
}

/** The name of a secret that the text has more often than its parts do, where it could not be found any more. */
export function splitSecret(text: string, parts: readonly string[]): string | undefined {
  return secrets.find(({ value }) => text.split(value).length > parts.join('\0').split(value).length)?.name;
}

/** The text with `${NAME}` in place of each secret. For everything that others may have said. */
export function hide(text: string): string {
  return replaced(text, forAll);
}

/** `hide` for every text in a JSON value. */
export function hideIn<T>(value: T): T {
  return forAll === null ? value : mapTexts(value, hide);
}

/**
 * For what we write and print ourselves, in case something of others is in it. A secret that is a plain word, such as `replica`,
 * stays, because there it is more likely ours.
 */
export function hideInOwnWords<T>(value: T): T {
  return forUnusual === null ? value : mapTexts(value, text => replaced(text, forUnusual));
}

function replaced(text: string, search: Search | null): string {
  if (search === null || text.length < shortestSecret) return text;
  const { names, pattern, encoded } = search;
  return text
    .replace(
      pattern,
      (_, ...groups: readonly unknown[]) => `\${${names[groups.findIndex(group => group !== undefined)]}}`,
    )
    .replace(/(?<!\\)[\w+/-]{8,}/g, line => encoded.reduce(withoutPart, line));
}

/** Base64 is often broken into lines. A line may lie within a value, end with its beginning, or begin with its end. */
function withoutPart(line: string, { name, value }: Secret): string {
  if (value.includes(line)) return `\${${name}}`;
  const [begin, end] = [line.indexOf(value.slice(0, 8)), line.lastIndexOf(value.slice(-8)) + 8];
  const rest = begin >= 0 && value.startsWith(line.slice(begin)) ? `${line.slice(0, begin)}\${${name}}` : line;
  return end >= 8 && value.endsWith(rest.slice(0, end)) ? `\${${name}}${rest.slice(end)}` : rest;
}

/** Changes every text in a JSON value. Keys that are plain words stay, because they belong to the form of the value. */
export function mapTexts<T>(value: T, change: (text: string) => string): T;
export function mapTexts(value: unknown, change: (text: string) => string): unknown {
  if (typeof value === 'string') return change(value);
  if (Array.isArray(value)) return value.map(element => mapTexts(element, change));
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [/^[a-z]*$/i.test(key) ? key : change(key), mapTexts(member, change)]),
  );
}

export function replaceSecrets(next: readonly Secret[]): void {
  secrets = next;
  forAll = searchFor(next);
  forUnusual = searchFor(next.filter(({ value }) => !/^[a-z-]+$/.test(value.trim())));
}

function searchFor(wanted: readonly Secret[]): Search | null {
  // A node may print a certificate line by line, and without the white space at the ends.
  const textsOf = (value: string) => new Set([value, ...value.split(/\r?\n/)].flatMap(text => [text, text.trim()]));
  const parts = wanted
    .flatMap(({ name, value }) => [...textsOf(value)].flatMap(piecesOf).map(text => ({ name, text })))
    .filter(({ text }) => text.length >= shortestSecret)
    .toSorted((left, right) => right.text.length - left.text.length);
  const patterns = parts.map(
    ({ text }) => `(${[...[text, ...base64Of(text)].map(spellingsOf), hexOf(text)].join('|')})`,
  );
  const encoded = wanted
    .flatMap(({ name, value }) =>
      [...new Set([value, value.trim()])].flatMap(base64Of).map(text => ({ name, value: text })),
    )
    .filter(({ value }) => value.length > 8);
  if (parts.length === 0) return null;
  return { names: parts.map(({ name }) => name), pattern: RegExp(patterns.join('|'), 'g'), encoded };
}

/** The pattern of a longer text would be more than a regular expression can hold. No piece is too short to be a secret. */
function piecesOf(text: string): readonly string[] {
  return text.match(/.{1,1000}(?:.{1,100}$)?/gsu) ?? [];
}

/** A pattern for the text, in which every character but letters and digits may be escaped in one of the usual ways. */
function spellingsOf(text: string): string {
  return text.replaceAll(/[^A-Za-z0-9]/gu, character => {
    const percent = hexOf(character, '%');
    const code = character.codePointAt(0) as number;
    const entity = `&#(?:0*${code}|[xX]0*${inEitherCase(code, 1)});`;
    const unicode = character
      .split('')
      .map(unit => `\\\\+u${inEitherCase(unit.charCodeAt(0), 4)}`)
      .join('');
    const short = Object.hasOwn(shortEscapes, character) ? `|${shortEscapes[character]}` : '';
    return `(?:\\\\*\\${character}|${percent}|${unicode}|${entity}${short})`;
  });
}

/** As patterns. */
const shortEscapes: Readonly<Record<string, string>> = {
  ...{ '\n': '\\\\+n', '\r': '\\\\+r', '\t': '\\\\+t', ' ': '\\+' },
  ...{ '"': '&quot;', "'": '&apos;', '&': '&amp;', '<': '&lt;', '>': '&gt;' },
};

/** The bytes of the text as a pattern, each after the prefix. */
function hexOf(text: string, prefix = ''): string {
  return [...Buffer.from(text)].map(byte => `${prefix}${inEitherCase(byte, 2)}`).join('');
}

/** Hexadecimal digits as a pattern: `2[fF]`. */
function inEitherCase(code: number, digits: number): string {
  const hex = code.toString(16).padStart(digits, '0');
  return hex.replaceAll(/[a-f]/g, digit => `[${digit}${digit.toUpperCase()}]`);
}

/**
 * In base64 a text has three spellings, by its distance from the beginning. The characters at both ends that depend on the
 * neighbours as well are left out.
 */
function base64Of(text: string): readonly string[] {
  const { length } = Buffer.from(text);
  const spellings = [0, 1, 2].flatMap(distance => {
    const whole = Buffer.from('\0'.repeat(distance) + text).toString('base64');
    const core = whole.slice(Math.ceil((distance * 8) / 6), Math.floor(((distance + length) * 8) / 6));
    return [core, core.replaceAll('+', '-').replaceAll('/', '_')];
  });
  return [...new Set(spellings)];
}
