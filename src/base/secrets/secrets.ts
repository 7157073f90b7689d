/**
 * The secrets of this process: values that a configuration took from the environment. Wherever text leaves the process,
 * `hide` puts the name of the variable in place of its value.
 *
 * There is one list for the whole process, as there is one environment. So a new place that writes text needs nothing but
 * `hide`. Equal values get equal names, so a history says the same as before.
 *
 * How it can mislead: what a program hashed, compressed, encrypted or encoded in another way is not found. A number is never replaced,
 * only text.
 */
import { isJsonObject } from '../json-object.ts';
import { copiesIn, foundIn, replaced, type Search, type Secret, searchFor, shortestSecret } from './search.ts';

let secrets: readonly Secret[] = [];
/** Made when they are first needed. */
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
  return secrets.length > 0;
}

/** The name of a secret that the text has more often than its parts do, where it could not be found any more. */
export function splitSecret(text: string, parts: readonly string[]): string | undefined {
  return secrets.find(({ value }) => text.split(value).length > parts.join('\0').split(value).length)?.name;
}

/** The text with `${NAME}` in place of each secret. For everything that others may have said. */
export function hide(text: string): string {
  return hasSecrets() ? replaced(text, (forAll ??= searchFor(secrets))) : text;
}

/** Cuts the text at this place, or before it, so that no secret is divided. Secrets are hidden in the first part. */
export function hideUpTo(text: string, at: number): readonly [hidden: string, rest: string] {
  const search = (forAll ??= searchFor(secrets));
  const isDivided = ({ begin, end }: { readonly begin: number; readonly end: number }) => begin < at && at < end;
  const { begin, name } = foundIn(text, search).find(isDivided) ?? { begin: at };
  if (begin > 0) return [hide(text.slice(0, begin)), text.slice(begin)];
  // Overlapping copies fill the text up to there. The rest begins with a whole one, so it is recognised again.
  return [`\${${name}}`, text.slice(copiesIn(text, search).find(isDivided)?.begin)];
}

/** `hide` for every text in a JSON value. */
export function hideIn<T>(value: T): T {
  return hasSecrets() ? mapTexts(value, hide) : value;
}

/**
 * For what we write and print ourselves, in case something of others is in it. A secret that is a plain word, such as `replica`,
 * stays, because there it is more likely ours.
 */
export function hideInOwnWords<T>(value: T): T {
  if (!hasSecrets()) return value;
  const search = (forUnusual ??= searchFor(secrets.filter(secret => !/^[a-z-]+$/.test(secret.value.trim()))));
  return mapTexts(value, text => replaced(text, search));
}

/** Changes every text in a JSON value. Keys that are plain words stay, because they belong to the form of the value. */
export function mapTexts<T>(value: T, change: (text: string) => string): T {
  const mapped = (part: unknown, depth: number): unknown => {
    if (typeof part === 'string') return change(part);
    if (depth > deepest) return '(nested too deeply)';
    if (Array.isArray(part)) return part.map(element => mapped(element, depth + 1));
    if (!isJsonObject(part)) return part;
    const keyOf = (key: string) => (/^[a-z]*$/i.test(key) ? key : change(key));
    return Object.fromEntries(Object.entries(part).map(([key, member]) => [keyOf(key), mapped(member, depth + 1)]));
  };
  return mapped(value, 0) as T;
}

/** Deeper than a history can hold. What lies below is dropped, so that the stack suffices. */
const deepest = 500;

export function replaceSecrets(next: readonly Secret[]): void {
  secrets = next;
  [forAll, forUnusual] = [null, null];
}

/** For values that turn out to be public. */
export function dropSecrets(isPublic: (value: string) => boolean): void {
  replaceSecrets(secrets.filter(({ value }) => !isPublic(value)));
}
