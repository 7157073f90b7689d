/**
 * Finds secrets in a text: as they are, URL-encoded, escaped as in JSON or HTML, in hexadecimal and in base64, each alone or in a longer
 * text. Every secret is looked for in the original text, so that replacing one cannot leave half of another.
 */

/** Shorter values stand in too many texts by chance. */
export const shortestSecret = 6;

export interface Secret {
  readonly name: string;
  readonly value: string;
}

export interface Search {
  readonly patterns: readonly { readonly name: string; readonly pattern: RegExp }[];
  /** The values in base64. */
  readonly encoded: readonly Secret[];
  /** Every eight characters that follow each other in one of those. */
  readonly fragments: ReadonlySet<string>;
  /** What stands in their places: `${NAME}`. */
  readonly marks: readonly string[];
}

export function searchFor(secrets: readonly Secret[]): Search {
  const patterns = secrets.flatMap(({ name, value }) => {
    // A node may print a certificate line by line, and without the white space at the ends.
    const texts = [value, ...value.split(/\r?\n/)].flatMap(text => [text, text.trim()]);
    return [...new Set(texts.flatMap(piecesOf))]
      .filter(({ length }) => length >= shortestSecret)
      .map(text => ({
        name,
        pattern: RegExp([...[text, ...base64Of(text)].map(spellingsOf), hexOf(text)].join('|'), 'g'),
      }));
  });
  const encoded = secrets
    .flatMap(({ name, value }) =>
      [...new Set([value, value.trim()])].flatMap(base64Of).map(text => ({ name, value: text })),
    )
    .filter(({ value }) => value.length > 8);
  const fragments = encoded.flatMap(({ value }) => Array.from(value, (_, at) => value.slice(at, at + 8)));
  return { patterns, encoded, fragments: new Set(fragments), marks: secrets.map(({ name }) => `\${${name}}`) };
}

interface Found {
  readonly name: string;
  readonly begin: number;
  readonly end: number;
}

/** Where secrets stand in the text, in order. They may overlap. */
export function copiesIn(text: string, search: Search): readonly Found[] {
  if (text.length < shortestSecret) return [];
  // A text may be searched again after its secrets were replaced, and a value may be a part of a name.
  const isInMark = ({ begin, end }: Found): boolean =>
    search.marks.some(mark => text.slice(Math.max(0, end - mark.length), begin + mark.length).includes(mark));
  const all = [...spelledIn(text, search), ...wrappedIn(text, search)].filter(found => !isInMark(found));
  return all.toSorted((one, other) => one.begin - other.begin || other.end - one.end);
}

/** The same, but what overlaps is one place, with the name of its beginning. */
export function foundIn(text: string, search: Search): readonly Found[] {
  const joined: Found[] = [];
  for (const found of copiesIn(text, search)) {
    const last = joined.at(-1);
    if (last && found.begin < last.end) joined[joined.length - 1] = { ...last, end: Math.max(last.end, found.end) };
    else joined.push(found);
  }
  return joined;
}

/** The text with `${NAME}` in place of each secret. */
export function replaced(text: string, search: Search): string {
  let [result, done] = ['', 0];
  for (const { name, begin, end } of foundIn(text, search)) {
    result += `${text.slice(done, begin)}\${${name}}`;
    done = end;
  }
  return result + text.slice(done);
}

function* spelledIn(text: string, { patterns }: Search): Iterable<Found> {
  for (const { name, pattern } of patterns) {
    pattern.lastIndex = 0;
    for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
      yield { name, begin: match.index, end: pattern.lastIndex };
      // The pieces of a secret that repeats itself overlap.
      pattern.lastIndex = match.index + 1;
    }
  }
}

/** Base64 is often broken into lines. A line may lie within a value, end with its beginning, or begin with its end. */
function* wrappedIn(text: string, { encoded, fragments }: Search): Iterable<Found> {
  for (const { 0: line, index } of text.matchAll(/(?<!\\)[\w+/-]{8}[\w+/-]*/g)) {
    const mayBeWithin = fragments.has(line.slice(0, 8));
    for (const { name, value } of encoded) {
      if (mayBeWithin && value.includes(line)) yield { name, begin: index, end: index + line.length };
      const [head, tail] = [overlap(line, value), overlap(value, line)];
      if (head > 0) yield { name, begin: index + line.length - head, end: index + line.length };
      if (tail > 0) yield { name, begin: index, end: index + tail };
    }
  }
}

/** The length of the longest end of `first` with which `second` begins; 0 if that has fewer than eight characters. */
function overlap(first: string, second: string): number {
  const beginning = second.slice(0, 8);
  let at = first.indexOf(beginning, first.length - second.length);
  while (at >= 0 && !second.startsWith(first.slice(at))) at = first.indexOf(beginning, at + 1);
  return at < 0 ? 0 : first.length - at;
}

const pieceLength = 500;
const pieceStep = 480;

/** The pattern of a long text would be more than a regular expression can hold. */
function piecesOf(text: string): readonly string[] {
  const characters = Array.from(text);
  const last = Math.max(0, characters.length - pieceLength);
  return Array.from({ length: Math.ceil(last / pieceStep) + 1 }, (_, index) => {
    const begin = Math.min(index * pieceStep, last);
    return characters.slice(begin, begin + pieceLength).join('');
  });
}

/** A pattern for the text, in which every character but letters and digits may be escaped in one of the usual ways. */
function spellingsOf(text: string): string {
  return text.replaceAll(/(\\)+|[^A-Za-z0-9]/gu, (row, backslash: string | undefined, at: number) => {
    const character = backslash ?? row;
    const percent = hexOf(character, '%');
    const code = character.codePointAt(0) as number;
    const entity = `&#(?:0*${code}|[xX]0*${inEitherCase(code, 1)});`;
    const unicode = character
      .split('')
      .map(unit => `${escape}u${inEitherCase(unit.charCodeAt(0), 4)}`)
      .join('');
    const encoded = `${percent}|${unicode}|${entity}`;
    // At the end, a match must not grow with the text.
    const more = at + row.length < text.length ? '\\\\*(?!\\\\)' : '\\\\{0,64}';
    if (backslash) return `(?:(?<!\\\\)\\\\{${row.length}}${more}|(?:${encoded}){${row.length}})`;
    const short = Object.hasOwn(shortEscapes, character) ? `|${shortEscapes[character]}` : '';
    return `(?:${backslashes}\\${character}|${encoded}${short})`;
  });
}

/**
 * A row of backslashes in the text is matched whole, by one part of the pattern. If it could be divided, a text that nearly matches
 * would take exponential time.
 */
const backslashes = String.raw`(?:(?<!\\)\\+)?`;
/** The row may have been matched already, as a part of the secret. */
const escape = String.raw`${backslashes}(?<=\\)`;

/** As patterns. */
const shortEscapes: Readonly<Record<string, string>> = {
  ...{ '\n': `${escape}n`, '\r': `${escape}r`, '\t': `${escape}t`, ' ': '\\+' },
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
