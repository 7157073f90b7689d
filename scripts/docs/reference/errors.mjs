/** The error reference. Codes are collected from the source, so a code without a description fails the build of the docs. */
import { constants } from 'node:os';
import { filesIn, read } from '../files.mjs';
import { described, table } from './markdown.mjs';

/** Excludes files whose codes are those of a store. */
const raisesErrors = /OrdealError|by-name\.ts|yaml\/document\.ts/;

export function errorsPage() {
  const found = filesIn('src', /\.ts$/)
    .map(read)
    .filter(source => raisesErrors.test(source))
    .flatMap(codesIn)
    .filter(code => !(code in constants.errno));
  return [
    '# Error codes',
    'The CLI prints `error CODE: message`, usually with a location and a hint. The API throws an `OrdealError` with the same `code`. Codes are stable; messages are not. For process exit codes, see [verdicts](../concepts/verdicts.md).',
    table(
      ['Code', 'Meaning'],
      described(
        [...new Set(found)].toSorted((a, b) => (a < b ? -1 : 1)),
        'error-codes.yaml',
      ),
    ),
  ];
}

function codesIn(source) {
  const captures = pattern => Array.from(source.matchAll(pattern), ([, text]) => text);
  const literals = [...captures(/\bcode(?::| =) ([^,;}\n]+)/g), ...captures(/\bfieldOf\((.*)/g)];
  return [
    ...literals.flatMap(text => text.match(/(?<=')[A-Z][A-Z_]+(?=')/g) ?? []),
    // These functions derive the code from an argument.
    ...(source.includes('by-name.ts') ? captures(/\{ kind: '(\w+)', (?:name|more)\b/g) : []).map(
      kind => `UNKNOWN_${kind.toUpperCase()}`,
    ),
    ...captures(/function nothingToChoose\(flag: ([^,]+)/g)
      .flatMap(union => union.match(/\w+/g))
      .map(flag => `NO_${flag.toUpperCase()}S`),
  ];
}
