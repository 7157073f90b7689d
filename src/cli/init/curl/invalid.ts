/** The error for an example that cannot be sent as the shell and curl would send it. */
import { OrdealError } from '../../../base/errors.ts';
import { hide } from '../../../base/secrets/secrets.ts';
import { cut } from '../../../base/text.ts';

export const curlHint = `--curl 'curl -X PUT localhost:8080/kv/foo -d bar' --curl 'curl localhost:8080/kv/foo'`;

export function invalid(message: string, hint = `for example ${curlHint}`): OrdealError {
  return new OrdealError(message, { code: 'INVALID_CURL', hint });
}

/** A part of an example, short enough for a message. */
export function excerpt(text: string): string {
  return cut(hide(text).replaceAll(/\s+/g, ' '), 60);
}
