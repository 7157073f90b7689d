/** Redacts what leaves with a failed run: the secrets from the environment, and the passwords that a configuration spells out. */
import { replaced, type Secret, searchFor, shortestSecret } from '../../base/secrets/search.ts';
import { hide, mapTexts } from '../../base/secrets/secrets.ts';
import { literalCredentials, without, withoutPassword } from '../../run/password.ts';
import type { Plan } from '../../run/plan.ts';
import { restoredPlan } from '../../run/saved-password.ts';
import { podsOf } from '../../system/described/stored.ts';
import { isPath, printedForms, type SpelledSecret, secretName } from './credential-syntax.ts';
import { secretsIn } from './literal-secrets.ts';
import { privateKeyFilter } from './private-keys.ts';

export function usesSecrets(plan: Plan): boolean {
  return 'secrets' in withoutLiterals(plan).system;
}

/** `inFiles` are the credentials in files that the plan uses. */
export function redactorFor(plan: Plan, inFiles: readonly Secret[] = []): (text: string) => string {
  const restored = restoredPlan(plan);
  const { system } = restored;
  const credentials = 'described' in system ? literalCredentials(system) : [];
  const literals = [...credentials, ...literalVariables(restored, inFiles)];
  const hidden = literals.flatMap(printedForms).filter(each => isWorthHiding(each, system));
  if (hidden.length === 0) return hide;
  const search = searchFor(hidden);
  return text => replaced(hide(text), search);
}

/** As `withoutPassword`, and also without the credentials of its containers and commands, such as `DB_PASSWORD`. */
export function withoutLiterals(given: Plan, inFiles: readonly Secret[] = []): Plan {
  const { system: original, ...others } = withoutPassword(given);
  const redact = redactorFor(given, inFiles);
  // Only a described system has variables. In the command of a fault, the shell of the node expands the name.
  const rest = mapTexts(others, text => (/\s/.test(text) ? redact(text) : text));
  if (!('described' in original)) return { ...rest, system: original };
  let system = original;
  for (const secret of literalVariables(given, inFiles)) {
    const changed = without(system, secret);
    // The plan must not ask for a variable that it does not use.
    if (JSON.stringify(changed.described).includes(`\${${secret.name}}`)) system = changed;
  }
  return { ...rest, system };
}

/** The longest first, because one may contain another. */
function literalVariables({ system, schedule, earlier }: Plan, inFiles: readonly Secret[]): readonly SpelledSecret[] {
  const secrets = 'described' in system ? system.secrets : undefined;
  const inSystem = secretsIn('described' in system && system.described)
    // With braces, it has a placeholder or the name of a secret.
    .filter(({ value }) => !/\{[\w.:-]+\}/.test(value))
    .map(secret => (secrets ? { ...secret, value: secret.value.replaceAll('$$', '$') } : secret));
  const credentials = 'described' in system ? literalCredentials(system) : [];
  const found: Secret[] = [];
  const unused = (name: string): string =>
    [...found, ...credentials, ...(secrets ?? [])].some(each => each.name === name) ? unused(`${name}_`) : name;
  for (const secret of [...inSystem, ...inFiles, ...secretsIn([schedule, earlier])]) {
    const isKnown = [...found, ...credentials].some(each => each.value === secret.value);
    if (!isKnown && isWorthHiding(secret, system)) found.push({ ...secret, name: unused(secret.name) });
  }
  return found.toSorted((one, other) => other.value.length - one.value.length);
}

/** A value such as `postgres` or `password` is public anyway, and replacing it would garble the logs. */
function isWorthHiding({ name, value }: Secret, system: Plan['system']): boolean {
  const images = 'described' in system ? podsOf(system.described).map(({ image }) => image.name) : [];
  const known = [name.toLowerCase(), system.name, ...images];
  return value.length >= shortestSecret && !known.some(text => text.includes(value));
}

const secretSetting = new RegExp(
  String.raw`((?:${secretName})["']?[ \t]*[:=][ \t]*)("(?:\\.|[^"\n])*"|'[^'\n]*'|\$\{[^}\n]*\}|[^\s].*)`,
  'gi',
);

/** A file may also hold short passwords, and those of cases that did not run. */
export function redactedConfiguration(text: string, redact: (text: string) => string): string {
  const known = redact(text).split('\n').map(privateKeyFilter()).join('\n');
  return known.replaceAll(secretSetting, (whole, key: string, value: string) =>
    /^["']?\$\{\w+\}["']?$/.test(value) || isPath(value) ? whole : `${key}(redacted)`,
  );
}
