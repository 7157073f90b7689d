/** Finds the credentials that a plan or a file of the project spells out. */
import { isJsonObject } from '../../base/json-object.ts';
import type { Secret } from '../../base/secrets/search.ts';
import { credentialNamed, credentialsIn, type Sighting, spelledIn } from './credential-syntax.ts';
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
const stringLiteral = /(["'`])(?:\\.|(?!\1)[^\\\n])*\1/g;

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
  return spelledIn(text, found.filter(isLiteral));
}
