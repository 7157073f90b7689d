/**
 * Splits a command line into words: `python3 "my node.py" --fast`. No shell is involved, so there are no variables, globs
 * or pipes. Quotes keep blanks together, and a backslash keeps the next character.
 */
import { OrdealError } from '../base/errors.ts';

/** `inCompose`: as in Docker Compose, `\n` and `\t` are a new line and a tab, and an operator of a shell ends it: `&& b`, `2>log`. */
export function splitCommand(text: string, { inCompose = false } = {}): readonly [string, ...string[]] {
  const escapes: Readonly<Record<string, string>> = inCompose ? { n: '\n', t: '\t' } : {};
  const words: string[] = [];
  let word: string | null = null;
  let quote: string | null = null;
  for (let index = 0; index < text.length; index++) {
    const character = text[index] as string;
    if (character === '\\' && quote !== "'" && index + 1 < text.length) {
      const next = text[++index] as string;
      word = (word ?? '') + (escapes[next] ?? next);
    } else if (quote !== null) {
      if (character === quote) quote = null;
      else word += character;
    } else if (character === '"' || character === "'") {
      quote = character;
      word ??= '';
    } else if (inCompose && /^([;&|<>]|\s\d+>)/.test(text.slice(index))) break;
    else if (/\s/.test(character)) {
      if (word !== null) words.push(word);
      word = null;
    } else word = (word ?? '') + character;
  }
  if (word !== null) words.push(word);
  const [first, ...rest] = words;
  if (quote === null && first !== undefined) return [first, ...rest];
  throw new OrdealError(quote === null ? 'the command is empty' : `the command has an unclosed ${quote}`, {
    code: 'BAD_COMMAND',
    hint: 'for example --bin "python3 examples/node.py"',
  });
}
