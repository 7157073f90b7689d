/**
 * A run on a cluster that was there before it, and that may hold the keys of others and of earlier runs.
 *
 * The history counts keys from 0, so that a seed makes the same choices again. In the store, they begin at a number that no other
 * run has.
 */
import type { Key } from '../base/names.ts';
import { wallMs } from '../base/time.ts';
import type { Client } from '../client/client.ts';

/** So many keys for each millisecond, that the next run begins after the last key of this one. */
const keysPerMs = 1_000;

/** For a cluster of which nobody knows which runs it has seen. */
export function firstFreeKey(): number {
  return wallMs() * keysPerMs;
}

export interface OwnKeysOptions {
  readonly firstKey: number;
  /** Whether the node is no longer where the client was connected to. Then the client is replaced. @default never */
  readonly hasMoved?: () => boolean;
}

export function withOwnKeys(client: Client, { firstKey, hasMoved }: OwnKeysOptions): Client {
  const inStore = (key: Key): Key => (typeof key === 'number' ? firstKey + key : `${firstKey}-${key}`);
  return {
    get ended() {
      return client.ended === true || hasMoved?.() === true;
    },
    get hasPendingError() {
      return client.hasPendingError ?? false;
    },
    invoke: (invocation, context) =>
      client.invoke(invocation.key === null ? invocation : { ...invocation, key: inStore(invocation.key) }, context),
    ...(client.transcript && { transcript: client.transcript.bind(client) }),
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  };
}

type Copy = Readonly<Record<string, unknown>>;

/** What a node stores of one run, by the keys of its history. `endKey` is the first key of the next run. */
export function ownPart(
  copy: Copy,
  { firstKey, endKey }: { readonly firstKey: number; readonly endKey: number },
): Copy {
  return Object.fromEntries(
    Object.entries(copy).flatMap(([key, value]): readonly [Key, unknown][] => {
      if (key.startsWith(`${firstKey}-`)) return [[key.slice(`${firstKey}-`.length), value]];
      return Number(key) >= firstKey && Number(key) < endKey ? [[Number(key) - firstKey, value]] : [];
    }),
  );
}
