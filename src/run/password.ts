/**
 * A `connection.password` that is not a registered secret: a literal, a default or a short value. Plans and reports are
 * passed around, so they name a variable instead.
 */
import { isJsonObject } from '../base/json-object.ts';
import { type Secret, shortestSecret } from '../base/secrets/search.ts';
import type { DescribedChoice } from '../system/described/stored.ts';
import { withTexts } from '../system/described/texts.ts';
import type { Plan } from './plan.ts';

/** In a description with secrets: a dollar sign, or the name of a secret. */
const marks = /\$\$|\$\{[^}]*\}/g;

/** Null if there is none, or it is stored by name. */
export function literalPassword({ described, secrets }: DescribedChoice): string | null {
  const password = described.connection?.password;
  if (!password || !secrets) return password || null;
  return password.match(marks)?.some(mark => mark !== '$$') ? null : password.replaceAll('$$', '$');
}

/** The result runs like the original once the variable is set. For `saved`, see `StoredSecret`. */
export function withoutPassword(plan: Plan, saved?: string): Plan {
  const { system } = plan;
  if (!('described' in system) || literalPassword(system) === null) return plan;
  const { described, secrets } = system;
  const password = described.connection?.password ?? '';
  let name = 'ORDEAL_PASSWORD';
  while (secrets?.some(secret => secret.name === name)) name += '_';
  const literal = password.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
  // A short password is part of many words. A long one may follow a flag directly, as in `-pSECRET`.
  const wanted = password.length < shortestSecret ? String.raw`(?<!\w)${literal}(?!\w)` : literal;
  // A path into JSON keeps its single dollar sign.
  const pattern = new RegExp(`${wanted}|${secrets ? marks.source : String.raw`(?!^\$[.[])\$`}`, 'g');
  const named = (text: string): string =>
    text.replace(pattern, found => (found === password ? `\${${name}}` : secrets ? found : '$$'));
  return {
    ...plan,
    system: {
      ...system,
      described: withKeywords(withTexts(described, named), described),
      secrets: [...(secrets ?? []), { name, ...(saved && { saved }) }],
    },
  };
}

/** Restores the words by which a plan is parsed, such as `type: http`, which a short password may equal. */
function withKeywords<T>(changed: T, original: unknown): T {
  if (Array.isArray(changed) && Array.isArray(original))
    return changed.map((each: unknown, at) => withKeywords(each, original[at])) as T;
  if (!isJsonObject(changed) || !isJsonObject(original)) return changed;
  const fields = Object.entries(changed).map(([key, value]) => {
    const isKeyword = /^(type|outcome|primary)$/.test(key) && /^"[a-z-]+"$/.test(JSON.stringify(original[key]));
    return [key, isKeyword ? original[key] : withKeywords(value, original[key])];
  });
  return Object.fromEntries(fields) as T;
}

/** The inverse of `withoutPassword`. */
export function withPassword({ secrets = [], ...system }: DescribedChoice, { name, value }: Secret): DescribedChoice {
  const others = secrets.filter(secret => secret.name !== name);
  const dollar = others.length > 0 ? '$$' : '$';
  const values = new Map([
    ['$$', dollar],
    [`\${${name}}`, value.replaceAll('$', () => dollar)],
  ]);
  const described = withTexts(system.described, text => text.replace(marks, found => values.get(found) ?? found));
  return { ...system, described, ...(others.length > 0 && { secrets: others }) };
}
