/** Redacts what leaves with a failed run: the secrets from the environment, and the passwords that a configuration spells out. */
import { replaced, type Secret, searchFor, shortestSecret } from '../../base/secrets/search.ts';
import { hide } from '../../base/secrets/secrets.ts';
import { literalCredentials, without, withoutPassword } from '../../run/password.ts';
import type { Plan } from '../../run/plan.ts';
import { restoredPlan } from '../../run/saved-password.ts';
import { type DescribedChoice, podsOf } from '../../system/described/stored.ts';
import { isPath, secretName, secretsIn } from './literal-secrets.ts';

export function usesSecrets(plan: Plan): boolean {
  return 'secrets' in withoutLiterals(plan).system;
}

export function redactorFor(plan: Plan): (text: string) => string {
  const { system } = restoredPlan(plan);
  if (!('described' in system)) return hide;
  const literals = [...literalCredentials(system), ...literalVariables(system)];
  const hidden = literals.filter(each => isWorthHiding(each, system));
  if (hidden.length === 0) return hide;
  const search = searchFor(hidden);
  return text => replaced(hide(text), search);
}

/** As `withoutPassword`, and also without the credentials of its containers, such as `DB_PASSWORD`. */
export function withoutLiterals(given: Plan): Plan {
  const plan = withoutPassword(given);
  const { system } = plan;
  if (!('described' in system)) return plan;
  return { ...plan, system: literalVariables(system).reduce((rest, each) => without(rest, each), system) };
}

/** The longest first, because one may contain another. */
function literalVariables(system: DescribedChoice): readonly Secret[] {
  const { described, secrets } = system;
  const found: Secret[] = [];
  const unused = (name: string): string =>
    [...found, ...(secrets ?? [])].some(each => each.name === name) ? unused(`${name}_`) : name;
  for (const container of [...podsOf(described), ...Object.values(described.support ?? {})]) {
    for (const { name, value: text } of secretsIn(container)) {
      const value = secrets ? text.replaceAll('$$', '$') : text;
      // With braces, it has a placeholder or the name of a secret.
      const isLiteral = !/\{[\w.:-]+\}/.test(text) && isWorthHiding({ name, value }, system);
      if (isLiteral && !found.some(each => each.value === value)) found.push({ name: unused(name), value });
    }
  }
  return found.toSorted((one, other) => other.value.length - one.value.length);
}

/** A value such as `postgres` or `password` is public anyway, and replacing it would garble the logs. */
function isWorthHiding({ name, value }: Secret, system: DescribedChoice): boolean {
  const known = [name.toLowerCase(), system.name, ...podsOf(system.described).map(({ image }) => image.name)];
  return value.length >= shortestSecret && !known.some(text => text.includes(value));
}

const secretSetting = new RegExp(
  String.raw`((?:${secretName})["']?[ \t]*[:=][ \t]*)("(?:\\.|[^"\n])*"|'[^'\n]*'|\$\{[^}\n]*\}|[^\s].*)`,
  'gi',
);

/** A file may also hold short passwords, and those of cases that did not run. */
export function redactedConfiguration(text: string, plan: Plan): string {
  return redactorFor(plan)(text).replaceAll(secretSetting, (whole, key: string, value: string) =>
    /^["']?\$\{\w+\}["']?$/.test(value) || isPath(value) ? whole : `${key}(redacted)`,
  );
}
