/**
 * Requests to etcd's JSON gateway (`/v3/...`).
 */
import { type JsonObject, parseJsonObject } from '../../base/json-object.ts';
import type { HttpConnection } from '../http-connection.ts';
import { refusal } from './errors.ts';

/**
 * The answer of a request such as `kv/range`. Rejects with a `DefiniteError` when the request certainly had no effect,
 * and with another error when nobody knows.
 */
export async function call(
  connection: HttpConnection,
  path: string,
  body: unknown,
  signal?: AbortSignal,
): Promise<JsonObject> {
  const headers = { 'content-type': 'application/json' };
  const request = { method: 'POST', path: `/v3/${path}`, headers, body: JSON.stringify(body) };
  const answer = await connection.exchange(request, signal);
  if (answer.status !== 200) throw refusal(answer);
  const reply = parseJsonObject(answer.body);
  if (!reply?.['header']) throw new Error(`unreadable response: ${answer.body.trim().slice(0, 200)}`);
  return reply;
}
