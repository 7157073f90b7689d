/** Finds the credentials that a plan, a file of the project or a log spells out. */
import { isJsonObject } from '../../base/json-object.ts';
import type { Secret } from '../../base/secrets/search.ts';
import { credentialNamed, credentialsIn, type Sighting, secretName, spelledIn } from './credential-syntax.ts';
import { privateKeysIn } from './private-keys.ts';

/** Fields whose keys are the user's own names. */
const withOwnNames = new Set(['environment', 'arguments', 'variables', 'body']);

/** In any text of a JSON value. The names are those of variables, and may repeat. */
export function secretsIn(part: unknown, hasOwnNames = false): readonly Secret[] {
  if (typeof part === 'string') return secretsInText(part);
  if (isWords(part)) return secretsInCommand(part);
  if (Array.isArray(part)) return part.flatMap(each => secretsIn(each, hasOwnNames));
  if (!isJsonObject(part)) return [];
  return Object.entries(part).flatMap(([key, value]) => {
    const whole = hasOwnNames && typeof value === 'string' ? credentialNamed(key, value) : [];
    return whole.length > 0 ? whole : secretsIn(value, hasOwnNames || withOwnNames.has(key));
  });
}

function isWords(part: unknown): part is readonly string[] {
  return Array.isArray(part) && part.every(each => typeof each === 'string');
}

function secretsInCommand(words: readonly string[]): readonly Secret[] {
  const line = `\0${words.join('\0')}\0`;
  // One word may be a script, in which the start of a line has a meaning.
  return [...spelledIn(line, credentialsIn(line)), ...words.flatMap(secretsInText)];
}

function secretsInText(text: string): readonly Secret[] {
  const keys = privateKeysIn(text).map(value => ({ name: 'PRIVATE_KEY', value }));
  return [...keys, ...spelledIn(text, credentialsIn(text))];
}

const sourceCode = /\.([cm]?[jt]sx?|py|rb|p[lm]|go|rs|java|kt|scala|clj|cs|[ch](pp)?|cc|lua|php|exs?|erl|proto|md)$/;
const stringLiteral = /""".*?"""|'''.*?'''|(["'`])(?:\\.|(?!\1)[^\\\n])*\1/gs;

export function secretsInFile(path: string, text: string): readonly Secret[] {
  const found = credentialsIn(text);
  if (!sourceCode.test(path)) return spelledIn(text, found);
  // In `password = request.password`, the value is code.
  const literals = Array.from(text.matchAll(stringLiteral), ({ index, 0: { length } }) => ({
    begin: index + 1,
    end: index + length - 1,
  }));
  const isLiteral = ({ value, introducedAt, begin, end }: Sighting): boolean =>
    literals.some(literal => {
      const isWhole = literal.begin === begin && literal.end === end && !/\s/.test(value);
      return isWhole || (literal.begin <= introducedAt && end <= literal.end);
    });
  // A URL or a command means the same in a comment, unless it is put together from several strings.
  const isEvident = ({ isByName, value }: Sighting): boolean => !isByName && !/["'`]/.test(value);
  const inCode = found.filter(each => isEvident(each) || isLiteral(each));
  return spelledIn(text, inCode);
}

/** Most lines of a log have none of these, and need no closer look. */
const mayIntroduce = new RegExp(
  String.raw`${secretName}|pass|pwd|auth|identified|cookie|sig=|signature=|key:|@|>|-[apuw]\b|\s-p|gh[pousr]_|_pat_|glpat-|xox|sk_live_|hvs\.|npm_|eyJ`,
  'i',
);

/** For a line of a log or of evidence, whose credentials no rerun needs. Numbers, such as fencing tokens, and prose stay. */
export function withoutPrintedSecrets(line: string): string {
  if (!mayIntroduce.test(line)) return line;
  const isProse = ({ value, begin }: Sighting): boolean =>
    line.endsWith(': ', begin) && /^[A-Za-z][a-z]*[.:]?( |$)/.test(value);
  const found = credentialsIn(line).filter(each => !/^\d+$/.test(each.value) && !isProse(each));
  return spelledIn(line, found)
    .toSorted((one, other) => other.value.length - one.value.length)
    .reduce((rest, { value }) => rest.replaceAll(value, '(redacted)'), line);
}
