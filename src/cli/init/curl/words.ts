/**
 * Expands a word as bash would, without executing anything. A variable of the environment stays in it as `${NAME}`, so that the
 * configuration can name it too.
 */
import type { Word, WordPart } from 'unbash';
import type { Lookup } from '../../../config/environment/variables.ts';
import { excerpt, invalid } from './invalid.ts';

export interface Scope {
  readonly lookup: Lookup;
  /** The variables that the examples assign, as functions that throw if the value is unknown. */
  readonly assigned: Map<string, () => string>;
}

/** Stands for the `$` of a variable until the word is complete. No argument of a program can contain it. */
const variableMark = '\0';

/** `isSplit` is false where the shell neither splits the value of a variable nor looks for files. */
export function expandWord(word: Word, scope: Scope, { isSplit = true } = {}): string {
  const { text, value, pos, end } = word;
  const parts = word.parts ?? [{ type: 'Literal', text, value, pos, end }];
  if (/^(\w+=(.*:)?)?~/.test(text)) throw unsupported('the home directory', text);
  if (isSplit && !/[:=]/.test(value) && parts.some(part => part.type === 'Glob' && part.kind === 'star'))
    throw unsupported('the file pattern', text);
  for (const part of parts.filter(({ type }) => type === 'Literal')) {
    rejectTypography(part.text);
    // The parser takes it for text if it is never closed.
    if (/(?<!\\)\$\[/.test(part.text)) throw unsupported('the shell expansion', part.text);
  }
  return expandParts(parts, scope, isSplit);
}

export function expandParts(parts: readonly WordPart[], scope: Scope, isSplit: boolean): string {
  const text = parts.map(part => expandPart(part, scope, isSplit)).join('');
  if (text.includes('${') || text.includes(`$${variableMark}`))
    throw invalid(
      'an example has ${ that the shell would not expand, or a $ before a variable',
      'put variables in double quotes, or choose other sample data',
    );
  return text.replaceAll(variableMark, '$');
}

function expandPart(part: WordPart, scope: Scope, isSplit: boolean): string {
  switch (part.type) {
    case 'Literal':
    case 'SingleQuoted':
      return part.value;
    case 'Glob':
      return part.parts ? `[${part.parts.map(each => expandPart(each, scope, isSplit)).join('')}]` : part.value;
    case 'AnsiCQuoted':
      if (part.value.includes('\ufffd')) throw unsupported('bytes that are not UTF-8 in', part.text);
      return part.value;
    case 'DoubleQuoted':
    case 'LocaleString':
      return part.parts.map(each => expandPart(each, scope, false)).join('');
    case 'SimpleExpansion':
    case 'ParameterExpansion':
      return variable(part.text, scope, isSplit);
    case 'CommandExpansion':
      throw unsupported('the command substitution', part.text);
    case 'BraceExpansion':
      throw invalid(`a shell would expand the braces in ${excerpt(part.text)}`, 'put the argument in single quotes');
    default:
      throw unsupported('the shell expansion', part.text);
  }
}

function variable(written: string, { lookup, assigned }: Scope, isSplit: boolean): string {
  const [, name] = /^\$\{?([A-Za-z_]\w*)\}?$/.exec(written) ?? [];
  if (name === undefined) throw unsupported('the shell expansion', written);
  const own = assigned.get(name)?.();
  const value = own ?? lookup(name);
  if (isSplit && value !== undefined && /^$|[ \t\n]/.test(value))
    throw invalid(`a shell would split or drop the value of ${written}`, 'put it in double quotes, or write its text');
  return (own ?? `\${${name}}`).replaceAll('${', `${variableMark}{`);
}

/** Word processors and blogs replace quotes, dashes and spaces with characters that mean nothing to a shell. */
export function rejectTypography(unquoted: string): void {
  const [quote] = /[‘’“”„]/.exec(unquoted) ?? [];
  if (quote) throw invalid(`an example has the typographic quote ${quote}`, `replace such quotes with ' or "`);
  if (/^[‐-―−]/.test(unquoted))
    throw invalid(`an example has a typographic dash in ${excerpt(unquoted)}`, 'replace it with - or --');
  if (/[\u00a0\u2000-\u200b\u202f]/.test(unquoted))
    throw invalid('an example has a no-break or other special space', 'replace it with a plain space');
}

function unsupported(construct: string, text: string): Error {
  return invalid(`an example uses ${construct} ${excerpt(text)}`, 'init executes nothing: write the result instead');
}
