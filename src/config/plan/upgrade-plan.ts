/**
 * Plans of 0.1.0 for described systems: an HTTP function was one request instead of a list of steps, and a client
 * program ran in the current directory. Plans of 0.1.0 and 1.0.0 also lack the settings that were constants then.
 */
import { isJsonObject, type JsonObject } from '../../base/json-object.ts';

/** Those whose default differs today. A stored plan must not silently test another configuration. */
const formerConstants = new Map<unknown, JsonObject>([
  ['etcd', { image: 'built-in', 'snapshot-count': '10000' }],
  ['nats', { image: 'built-in' }],
  ['redis', { image: '', 'rewrite-after': '64mb' }],
  ['redis-sentinel', { image: '', 'rewrite-after': '64mb' }],
  ['redis-cluster', { image: '', 'rewrite-after': '64mb' }],
  ['consul', { maintenance: 'vendor' }],
  ['zookeeper', { maintenance: 'vendor' }],
  ['mongodb', { maintenance: 'vendor' }],
  ['postgres', { maintenance: 'vendor' }],
]);

/** Takes a plan that has not been validated yet, and leaves whatever is malformed to the schema. */
export function upgradePlan(plan: unknown): unknown {
  const restarting = withFormerRestarts(withFormerTasks(plan));
  if (!isJsonObject(plan) || plan['version'] !== 1) return withFormerTransactions(allowingFull(restarting));
  return updateAt(restarting, ['system'], upgradeSystem);
}

const laterTasks = new Map<unknown, JsonObject>([
  ['postgres', { migrate: 'off' }],
  ['kafka', { reassign: 'off' }],
]);

/** Before format 5, these stores had fewer maintenance tasks. */
function withFormerTasks(plan: unknown): unknown {
  if (!isJsonObject(plan) || !(Number(plan['version']) < 5)) return plan;
  return updateAt(plan, ['system'], system => {
    const former = 'described' in system ? undefined : laterTasks.get(system['name']);
    return former ? updateAt({ settings: {}, ...system }, ['settings'], stored => ({ ...former, ...stored })) : system;
  });
}

/** Before format 4, PostgreSQL replaced its crashed processes by itself. */
function withFormerRestarts(plan: unknown): unknown {
  if (!isJsonObject(plan) || !(Number(plan['version']) < 4)) return plan;
  return updateAt(plan, ['system'], system =>
    system['name'] === 'postgres' || system['name'] === 'postgres-two-phase'
      ? updateAt({ settings: {}, ...system }, ['settings'], stored => ({ 'restart-after-crash': 'on', ...stored }))
      : system,
  );
}

/** Plans of format 2 ran on a shared store however full it was. */
function allowingFull(plan: unknown): unknown {
  if (!isJsonObject(plan) || plan['version'] !== 2) return plan;
  return updateAt(plan, ['system', 'described'], stored => {
    const { endpoints, client } = stored;
    return endpoints && isJsonObject(client) && client['type'] === 'built-in'
      ? { allowsFull: true, ...stored }
      : stored;
  });
}

/** The Kafka client, which `end-txn` identifies, spoke only transactions v1 before it had `txn-protocol`. */
function withFormerTransactions(plan: unknown): unknown {
  if (!isJsonObject(plan) || plan['workload'] !== 'kafka-txn') return plan;
  return updateAt(plan, ['system', 'settings'], stored =>
    'end-txn' in stored ? { ...stored, 'txn-protocol': stored['txn-protocol'] ?? 'v1' } : stored,
  );
}

function upgradeSystem(system: JsonObject): unknown {
  if ('described' in system) return updateAt(system, ['described', 'client'], upgradeClient);
  const former = formerConstants.get(system['name']);
  return former ? updateAt({ settings: {}, ...system }, ['settings'], stored => ({ ...former, ...stored })) : system;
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
