/**
 * A `connection.password`, or a token in a header, that is not a registered secret: a literal, a default or a short value. Plans and reports are
 * passed around, so they name a variable instead.
 */
import { isJsonObject } from '../base/json-object.ts';
import { type Secret, shortestSecret } from '../base/secrets/search.ts';
import type { DescribedChoice, StoredSecret } from '../system/described/stored.ts';
import { withTexts } from '../system/described/texts.ts';
import type { Plan } from './plan.ts';

/** In a description with secrets: a dollar sign, or the name of a secret. */
const marks = /\$\$|\$\{[^}]*\}/g;

export const credentialHeader = /authorization$|cookie|token|(api|access|auth)[-_]?key|secret|password/i;

/** With the variables that stand for them, and the longest first, because one may contain another. */
export function literalCredentials({ described, secrets }: DescribedChoice): readonly Secret[] {
  const isLiteral = (text: string): boolean => !secrets || !text.match(marks)?.some(mark => mark !== '$$');
  const password = described.connection?.password ?? '';
  const tokens = [...new Set(tokensIn(described))].filter(token => token !== password && isLiteral(token));
  const found = [
    ...(password && isLiteral(password) ? [{ name: 'ORDEAL_PASSWORD', value: password }] : []),
    ...tokens.map((value, at) => ({ name: at === 0 ? 'ORDEAL_TOKEN' : `ORDEAL_TOKEN_${at + 1}`, value })),
  ];
  const unused = (name: string): string => (secrets?.some(secret => secret.name === name) ? unused(`${name}_`) : name);
  return found
    .map(({ name, value }) => ({ name: unused(name), value: secrets ? value.replaceAll('$$', '$') : value }))
    .toSorted((one, other) => other.value.length - one.value.length);
}

/** Without a scheme such as `Bearer`. A value with a placeholder is computed, and so no credential. */
function tokensIn(part: unknown): readonly string[] {
  if (Array.isArray(part)) return part.flatMap(tokensIn);
  if (!isJsonObject(part)) return [];
  const own = Object.entries(isJsonObject(part['headers']) ? part['headers'] : {})
    .flatMap(([name, value]) =>
      credentialHeader.test(name) && typeof value === 'string' ? [value.replace(/^\w+ +/, '')] : [],
    )
    .filter(token => token.length >= shortestSecret && !/\{[\w.:-]+\}/.test(token));
  // Parsing a plan reorders its fields, which must not renumber the tokens.
  return [
    ...own,
    ...Object.keys(part)
      .toSorted()
      .flatMap(key => tokensIn(part[key])),
  ];
}

type Whereabouts = Pick<StoredSecret, 'saved' | 'configuration'>;

/** The result runs like the original once the variables are set. */
export function withoutPassword(plan: Plan, keep?: (credential: Secret) => Whereabouts): Plan {
  if (!('described' in plan.system)) return plan;
  const system = literalCredentials(plan.system).reduce((rest, each) => without(rest, each, keep?.(each)), plan.system);
  return system === plan.system ? plan : { ...plan, system };
}

export function without(system: DescribedChoice, { name, value }: Secret, whereabouts?: Whereabouts): DescribedChoice {
  const { described, secrets } = system;
  const password = secrets ? value.replaceAll('$', () => '$$') : value;
  const literal = password.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
  // A short password is part of many words. A long one may follow a flag directly, as in `-pSECRET`.
  const wanted = password.length < shortestSecret ? String.raw`(?<!\w)${literal}(?!\w)` : literal;
  // A path into JSON keeps its single dollar sign.
  const pattern = new RegExp(`${wanted}|${secrets ? marks.source : String.raw`(?!^\$[.[])\$`}`, 'g');
  const named = (text: string): string =>
    text.replace(pattern, found => (found === password ? `\${${name}}` : secrets ? found : '$$'));
  return {
    ...system,
    described: withKeywords(withTexts(described, named), described),
    secrets: [...(secrets ?? []), { name, ...whereabouts }],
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

/** The inverse of `withoutPassword`, for one credential. */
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
