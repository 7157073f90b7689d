/**
 * The requests and replies of the Maelstrom protocol for each operation of each workload.
 *
 * Source: Maelstrom, `doc/workloads.md`; `lww-map` was added by ordeal. A list or map that is `null` is empty, because
 * Go writes them so.
 */
import { isJsonObject, type JsonObject } from '../base/json-object.ts';
import type { Completion, Invocation } from '../history/event.ts';
import type { ProtocolError } from '../runtime/stdio/errors.ts';
import { type Body, withoutMark } from '../runtime/stdio/message.ts';

/** The type of a request is the name of its operation, and that of a successful reply has `_ok` after it. */
export interface Exchange {
  /** What the request has beside its type. @default nothing */
  fields?(invocation: Invocation): JsonObject;
  /** Reads the value of the completion from the reply; absent for operations without one. Throws `MalformedReply`. */
  result?(reply: Body): unknown;
  /** The completion for an error that tells more than that the operation failed; null for any other error. */
  observed?(error: ProtocolError['name'], invocation: Invocation): Completion | null;
}

/** By the name of the operation. */
type Exchanges = Readonly<Record<string, Exchange>>;

/** A field of a reply is missing or malformed. */
export class MalformedReply extends Error {
  override readonly name = 'MalformedReply';
}

const absentIsNull = (error: ProtocolError['name']): Completion | null =>
  error === 'key-does-not-exist' ? { type: 'ok', value: null } : null;

const anyValue = (field: string) => (reply: Body) => {
  if (reply[field] === undefined) throw new MalformedReply(`it has no "${field}"`);
  return reply[field];
};

const rwKv: Exchanges = {
  read: { fields: ({ key }) => ({ key }), result: anyValue('value'), observed: absentIsNull },
  write: { fields: ({ key, value }) => ({ key, value }) },
};

const linKv: Exchanges = {
  ...rwKv,
  cas: {
    fields({ key, value }) {
      const [from, to] = value as readonly [unknown, unknown];
      return { key, from, to, ...(from === null && { create_if_not_exists: true }) };
    },
    observed: refusedCas,
  },
};

const set: Exchanges = {
  add: { fields: ({ value }) => ({ element: value }) },
  read: { result: reply => list(reply, 'value') },
};

const broadcast: Exchanges = {
  broadcast: { fields: ({ value }) => ({ message: value }) },
  read: { result: reply => list(reply, 'messages') },
};

const counter: Exchanges = {
  add: { fields: ({ value }) => ({ delta: value }) },
  read: { result: reply => number(reply['value'], '"value"') },
};

const kafka: Exchanges = {
  send: {
    // Keys are strings, because in the reply to a poll they are names of fields.
    fields: ({ key, value }) => ({ key: String(key), msg: value }),
    result: reply => offset(reply['offset'], '"offset"'),
  },
  poll: { fields: ({ value }) => ({ offsets: value }), result: logs },
  commit_offsets: { fields: ({ value }) => ({ offsets: value }) },
  list_committed_offsets: {
    fields: ({ value }) => ({ keys: (value as readonly unknown[]).map(String) }),
    result(reply) {
      const offsets = record(reply, 'offsets');
      for (const [key, value] of Object.entries(offsets)) offset(value, `the offset of ${JSON.stringify(key)}`);
      return offsets;
    },
  },
};

const lwwMap: Exchanges = {
  put: { fields: ({ key, value }) => ({ key, value }) },
  remove: { fields: ({ key }) => ({ key }) },
  get: { fields: ({ key }) => ({ key }), result: anyValue('value'), observed: absentIsNull },
};

const echo: Exchange = { fields: ({ value }) => ({ echo: value }), result: anyValue('echo') };

const generate: Exchange = {
  result(reply) {
    if (reply['id'] === undefined || reply['id'] === null) throw new MalformedReply('it has no "id"');
    return withoutMark(reply['id']);
  },
};

const txn: Exchange = { fields: ({ value }) => ({ txn: value }), result: reply => list(reply, 'txn') };

/** By workload and operation. */
export const exchanges: Readonly<Record<string, Exchanges>> = {
  'lin-kv': linKv,
  'rw-kv': rwKv,
  broadcast,
  'g-set': set,
  'g-counter': counter,
  'pn-counter': counter,
  kafka,
  'lww-map': lwwMap,
  echo: { echo },
  'unique-ids': { generate },
  'list-append': { txn },
  'rw-register': { txn },
};

/** Names of the workloads that the protocol supports. */
export const maelstromWorkloads: readonly string[] = Object.keys(exchanges);

/**
 * A cas that was refused observed that the value is not the expected one. A key that does not exist reads as null, so
 * for a cas that expected null its absence is no such observation.
 */
function refusedCas(error: ProtocolError['name'], { value }: Invocation): Completion | null {
  const [from] = value as readonly [unknown, unknown];
  if (error === 'key-does-not-exist' && from === null)
    return { type: 'fail', error: 'the node ignores create_if_not_exists' };
  const refused = error === 'precondition-failed' || error === 'key-does-not-exist';
  return refused ? { type: 'fail', value: 'refused' } : null;
}

function list(reply: Body, field: string): readonly unknown[] {
  const value = reply[field] === null ? [] : reply[field];
  if (!Array.isArray(value)) throw new MalformedReply(`its "${field}" is not an array`);
  return value;
}

function record(reply: Body, field: string): Readonly<Record<string, unknown>> {
  const value = reply[field] === null ? {} : reply[field];
  if (!isJsonObject(value)) throw new MalformedReply(`its "${field}" is not an object`);
  return value;
}

function number(value: unknown, what: string): number {
  if (typeof value !== 'number') throw noNumber(value, what, 'a number');
  return value;
}

function offset(value: unknown, what: string): number {
  if (!Number.isInteger(value)) throw noNumber(value, what, 'a whole number');
  return value as number;
}

function noNumber(value: unknown, what: string, wanted: string): MalformedReply {
  return new MalformedReply(
    `${what} is ${withoutMark(value) === value ? `not ${wanted}` : 'too large to be held exactly'}`,
  );
}

/** `{"k1": [[0, "a"], [1, "b"]]}`. */
function logs(reply: Body): Readonly<Record<string, unknown>> {
  const messages = Object.entries(record(reply, 'msgs')).map(([key, pairs]) => [key, pairs ?? []] as const);
  for (const [key, pairs] of messages) {
    if (!Array.isArray(pairs)) throw new MalformedReply(`its messages of ${JSON.stringify(key)} are not an array`);
    for (const pair of pairs as readonly unknown[]) {
      if (!Array.isArray(pair) || pair.length !== 2) {
        throw new MalformedReply(`among its messages of ${JSON.stringify(key)} is one that is not [offset, message]`);
      }
      offset(pair[0], `an offset among the messages of ${JSON.stringify(key)}`);
    }
  }
  return Object.fromEntries(messages);
}
