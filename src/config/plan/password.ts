/**
 * A `connection.password` that is not a registered secret: a literal, a default or a short value. `plan.json` keeps it, so that
 * the run can be repeated. Reports are passed around, so their copy of the plan names a variable instead.
 */
import { shortestSecret } from '../../base/secrets/search.ts';
import type { DescribedChoice } from '../../system/described/stored.ts';
import { withTexts } from '../../system/described/texts.ts';
import type { Plan } from '../../run/plan.ts';

/** In a description with secrets: a dollar sign, or the name of a secret. */
const marks = /\$\$|\$\{[^}]*\}/g;

/** As the description spells it. Null if there is none, or it is stored by name. */
export function literalPassword({ described, secrets }: DescribedChoice): string | null {
  const password = described.connection?.password;
  return !password || (secrets && password.match(marks)?.some(mark => mark !== '$$')) ? null : password;
}

/** The result runs like the original once the variable is set. */
export function withoutPassword(plan: Plan): Plan {
  const { system } = plan;
  const password = 'described' in system && literalPassword(system);
  if (!password) return plan;
  const { described, secrets } = system;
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
    system: { ...system, described: withTexts(described, named), secrets: [...(secrets ?? []), { name }] },
  };
}
