/**
 * Plans of 0.1.0 for described systems: an HTTP function was one request instead of a list of steps, and a client
 * program ran in the current directory.
 */
import { isJsonObject, type JsonObject } from '../base/json-object.ts';

/** Takes a plan that has not been validated yet, and leaves whatever is malformed to the schema. */
export function upgradePlan(plan: unknown): unknown {
  if (!isJsonObject(plan) || plan['version'] !== 1) return plan;
  return updateAt(plan, ['system', 'described', 'client'], upgradeClient);
}

export function upgradeClient(client: JsonObject): unknown {
  if (client['type'] === 'command') return { directory: process.cwd(), ...client };
  return updateAt(client, ['http', 'functions'], functions =>
    Object.fromEntries(Object.entries(functions).map(([name, steps]) => [name, [steps].flat()])),
  );
}

export function updateAt(
  value: unknown,
  [key, ...rest]: readonly string[],
  update: (found: JsonObject) => unknown,
): unknown {
  if (!isJsonObject(value)) return value;
  if (key === undefined) return update(value);
  return key in value ? { ...value, [key]: updateAt(value[key], rest, update) } : value;
}
