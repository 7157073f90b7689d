/**
 * Keeps a literal password out of stored plans, and finds it again for a replay: in a file that only this user can read, or else in
 * the configuration of the same invocation, as for regression plans in CI. Failing that, the plan asks for its variable.
 */
import { createHash } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canonicalJson } from '../base/canonical-json.ts';
import { orElse } from '../base/or-else.ts';
import { stateFolder } from '../base/state-folder.ts';
import type { DescribedChoice } from '../system/described/stored.ts';
import { makeFolder } from './make-folder.ts';
import { literalPassword, withoutPassword, withPassword } from './password.ts';
import type { Plan } from './plan.ts';

/** The passwords of the configurations that this process has planned, by `accountOf`. */
const configured = new Map<string, string>();

/** What to write in place of the plan. */
export function storedPlan(plan: Plan): Plan {
  const password = 'described' in plan.system && literalPassword(plan.system);
  if (!password) return plan;
  // The name is made without the password, so it does not help to guess it.
  const saved = createHash('sha256')
    .update(canonicalJson(withoutPassword(plan).system))
    .digest('hex')
    .slice(0, 32);
  orElse(() => save(saved, password), undefined);
  return withoutPassword(plan, saved);
}

/** Lets stored plans for the same account use the password of this one. */
export function offerPassword(plan: Plan): void {
  const password = 'described' in plan.system && literalPassword(plan.system);
  if (password) configured.set(accountOf(withoutPassword(plan).system as DescribedChoice), password);
}

/** The plan as it was before `storedPlan`. Unchanged if its password cannot be found. */
export function restoredPlan(plan: Plan): Plan {
  const { system } = plan;
  if (!('described' in system)) return plan;
  const secret = system.secrets?.find(({ saved }) => saved !== undefined);
  if (!secret?.saved) return plan;
  const value = read(secret.saved) || configured.get(accountOf(system));
  return value ? { ...plan, system: withPassword(system, { name: secret.name, value }) } : plan;
}

function accountOf({ name, described: { endpoints, connection } }: DescribedChoice): string {
  return JSON.stringify([name, endpoints?.addresses, connection?.user]);
}

function read(saved: string): string {
  return orElse(() => readFileSync(join(stateFolder('passwords'), saved), 'utf8'), '');
}

function save(saved: string, password: string): void {
  if (read(saved) === password) return;
  const path = join(stateFolder('passwords'), saved);
  makeFolder(stateFolder('passwords'));
  writeFileSync(`${path}.${process.pid}`, password, { mode: 0o600, flag: 'wx' });
  renameSync(`${path}.${process.pid}`, path);
}
