/**
 * What a Consul server answers to a request that it cannot fulfil, and which of it is definite: nothing was written and never will be.
 *
 * All of them come with the status 500, so only the text tells them apart. A server that is not the leader passes the leader's text on,
 * behind words of its own.
 *
 * Sources: `canRetry` in agent/consul/rpc.go of Consul 1.12, and raft.go of hashicorp/raft 1.3.
 */
import { DefiniteError, type KnownError } from '../client.ts';
import type { HttpAnswer } from '../http-connection.ts';

/** By a part of the text. */
const consulErrors: readonly KnownError<string>[] = [
  { code: 'No cluster leader', meaning: 'nobody was asked, or who was asked does not lead', definite: true },
  { code: 'node is not the leader', meaning: 'refused before it is in the log', definite: true },
  { code: 'timed out enqueuing operation', meaning: 'the leader was too busy to take it', definite: true },
  { code: 'leadership lost while committing log', meaning: 'the next leader may commit it', definite: false },
  { code: 'EOF', meaning: 'the leader has closed the connection without an answer', definite: false },
];

/** A `DefiniteError` only if the table promises it. */
export function refusal({ status, body }: HttpAnswer): Error {
  const isDefinite = consulErrors.some(({ code, definite }) => definite && body.includes(code));
  const message = `${body.trim().slice(0, 200)} (HTTP ${status})`;
  return isDefinite ? new DefiniteError(message) : new Error(message);
}
