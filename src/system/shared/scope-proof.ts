/** Shows that a store keeps namespaces apart, before a `clean-up` that would otherwise delete everybody's data. */
import { isDeepStrictEqual } from 'node:util';
import type { Key, NodeName } from '../../base/names.ts';
import { Random } from '../../base/random.ts';
import type { Client } from '../../client/client.ts';
import { newNamespace, notIsolated } from '../../client/namespace.ts';
import { connector, type SharedContext, type StoreAccess } from './access.ts';

/** False if the run has no data. Rejects with `NOT_ISOLATED` if its data also shows in a new namespace. */
export async function hasScopedData(
  access: StoreAccess,
  context: SharedContext & { readonly node: NodeName },
  keys: readonly Key[],
): Promise<boolean> {
  const connect = (namespace: string): Promise<Client> =>
    connector(access, { ...context, namespace }, Random.fromSeed(0))(context.node, -1);
  await using own = await connect(context.namespace);
  await using other = await connect(newNamespace());
  const has = async (client: Client, key: Key): Promise<boolean> => {
    const { type, value = null, error = type } = await client.invoke({ f: 'read', key, value: null }, context);
    if (type !== 'ok') throw new Error(`the key ${key} could not be read: ${error}`);
    return ![null, [], 0].some(empty => isDeepStrictEqual(empty, value));
  };
  let hasData = false;
  for (const key of keys) {
    if (!(await has(own, key))) continue;
    if (await has(other, key))
      throw notIsolated(
        `the store ignores the header with {run.namespace}, so clean-up was not sent; the run's keys are ${keys.join(', ')}`,
        'replace clean-up with clean-up-key',
      );
    hasData = true;
  }
  return hasData;
}
