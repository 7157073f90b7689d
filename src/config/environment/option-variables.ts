/**
 * Replaces `${NAME}` where no working file can mean it literally: in names, numbers, durations and the paths of inputs. Commands, files
 * and settings may be meant for a shell or the store, and `literal-variables.ts` reports their variables.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { z } from 'zod';
import { orElse } from '../../base/or-else.ts';
import { onlyInBraces, substituted } from '../described/request-variables.ts';
import type { FileContext } from '../file-context.ts';
import { invocationKeys } from '../invocation-keys.ts';
import { type OptionFacts, runKeys } from '../run-keys.ts';
import { type DocumentPath, formatPath } from '../yaml/document.ts';
import type { Field } from '../yaml/field.ts';
import { textsIn } from './literal-variables.ts';
import { interpolate } from './variables.ts';

/** A variable that is not set is an error if the schema rejects its name. Otherwise it stays, since a flag may override the value. */
export function withOptionVariables(top: Field, schema: z.ZodType, { directory, environment }: FileContext): Field {
  const texts = [...textsIn(top, new Set())].filter(({ value }) => value.includes('${'));
  if (texts.length === 0) return top;
  const rejected = new Set(
    schema.safeParse(top.value).error?.issues.map(({ path }) => formatPath(path as DocumentPath)),
  );
  let { value } = top;
  for (const field of texts) {
    const { option, rest } = optionAt(field.path);
    const isRejected = rejected.has(formatPath(field.path));
    const isSource =
      option === runKeys.get('system') && rest.length === 1 && ['image', 'build', 'compose'].includes(String(rest[0]));
    const isName = option && !option.isFreeText && (isSource || rest.every(part => typeof part === 'number'));
    if (!isRejected && (!isName || existsSync(resolve(directory, field.value)))) continue;
    const written = onlyInBraces(field.value);
    const preview = orElse(() => interpolate(written, name => environment.variables[name], { required: true }), '');
    if (!isRejected && preview.trim() === '') continue;
    // Every report names its options, so they cannot be secrets.
    if (isName) environment.show(preview);
    const expand = (): string => substituted(written, environment.lookup, field);
    value = withValue(value, field.path, option?.perShard ? environment.perShard(expand) : expand());
  }
  return { ...top, value };
}

/** Options are at the top, in a profile, in a case or in the matrix. */
function optionAt(path: DocumentPath): { readonly option: OptionFacts | undefined; readonly rest: DocumentPath } {
  const [name, ...rest] = path.slice(path[0] === 'matrix' ? 1 : path[0] === 'profiles' || path[0] === 'cases' ? 2 : 0);
  return { option: runKeys.get(String(name)) ?? invocationKeys.get(String(name)), rest };
}

/** Copies the owners, which an anchor may share with other places. */
function withValue(owner: unknown, [key, ...rest]: DocumentPath, text: string): unknown {
  if (key === undefined) return text;
  const copy = (Array.isArray(owner) ? [...(owner as unknown[])] : { ...(owner as object) }) as Record<string, unknown>;
  return Object.assign(copy, { [key]: withValue(copy[key], rest, text) });
}
