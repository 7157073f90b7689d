/**
 * The codes of operation errors. A code is set where the error arises, and decisions depend on it alone: the text of an
 * error is for people, and may quote anything that a store said. The ordinary errors of a store have no code.
 */

/**
 * What became of the response. `unchecked`: it may have been wrong, but no checker sees it, so the run cannot pass.
 * `discarded`: it had a result, which the client dropped as a precaution. `none`: there was no result.
 */
type Fate = 'unchecked' | 'discarded' | 'none';

const fates = {
  /** The deadline of the operation passed after the request was sent. */
  timeout: 'none',
  /** The node could not be reached, so the request was never sent. */
  unreachable: 'none',
  /** A client program exited or was closed. */
  'client-ended': 'none',
  /** The response violated the protocol or its encoding. */
  'malformed-response': 'unchecked',
  /** A read-modify-write operation found a value that no client can have written. */
  'corrupt-value': 'unchecked',
  /** The result cannot be stored as JSON. */
  'unrecordable-value': 'unchecked',
  /** An HTTP response declared as `ok` lacks its value. */
  'missing-value': 'unchecked',
  /** An HTTP response is `ok` by its status, but its body reports an error or a timeout. */
  'error-in-body': 'discarded',
  /** An HTTP response is `ok` by its status, but has an error in place of its value. */
  'error-instead-of-value': 'none',
  /** An HTTP response declared as `not-found` mentions a timeout. */
  'doubtful-not-found': 'discarded',
  /** A 2xx response matches no declared outcome. */
  'unlisted-success': 'none',
  /** A response with another status matches no declared outcome, and is neither a server error nor a timeout. */
  'unlisted-status': 'none',
  /** A test command exited with a non-zero code. */
  'command-failed': 'none',
  /** A test command exited with the code of SIGKILL. */
  'command-killed': 'none',
  /** The node did not execute the operation, because another node is responsible for it. */
  'wrong-node': 'none',
  /** The node redirected the client to an address that belongs to no node. */
  'unresolved-redirect': 'none',
  /** The node rejected the credentials, or one side rejected the other's certificate. */
  'login-rejected': 'none',
  /** The store said that it does not implement the operation. */
  'not-supported': 'none',
  /** The store said that it cannot execute the operation now. */
  'temporarily-unavailable': 'none',
  /** The store has reached a configured limit on its size. */
  'quota-exceeded': 'none',
  /** The operation is `ok`, but was sent more than once with the same request id. */
  retried: 'none',
  /** The store acknowledged a request, and then refused its repetition with the same request id, or returned another value. */
  'repeat-differs': 'unchecked',
} as const satisfies Record<string, Fate>;

export type OperationErrorCode = keyof typeof fates;
export const errorCodes = Object.keys(fates) as readonly OperationErrorCode[];

/** The error fields of a completion. */
export interface CodedError {
  readonly error: string;
  readonly errorCode: OperationErrorCode;
}

/** Custom clients and other tools may use a field named `errorCode` for codes of their own. Those yield undefined. */
export function knownErrorCode(value: unknown): OperationErrorCode | undefined {
  return typeof value === 'string' && Object.hasOwn(fates, value) ? (value as OperationErrorCode) : undefined;
}

/** Whether the store sent a response that may have been wrong, and that no checker sees. */
export function isUnchecked(code: OperationErrorCode | undefined): boolean {
  return code !== undefined && fates[code] === 'unchecked';
}

/** Whether the store sent a result that is not in the history. Such a node was not silent. */
export function hidesResult(code: OperationErrorCode | undefined): boolean {
  return code !== undefined && fates[code] !== 'none';
}

/** Whether no response arrived at all, not even an error. */
export function hadNoResponse(code: OperationErrorCode | undefined): boolean {
  return code === 'timeout' || code === 'unreachable' || code === 'client-ended';
}

/** The number of a code in the column `errorCode`; 0 stands for none. Never stored in files. */
export function errorCodeId(code: OperationErrorCode | undefined): number {
  return code === undefined ? 0 : errorCodes.indexOf(code) + 1;
}

export function errorCodeOf(id: number): OperationErrorCode | undefined {
  return id === 0 ? undefined : errorCodes[id - 1];
}
