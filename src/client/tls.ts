/**
 * Encrypts a connection to a store.
 *
 * The name in the certificate is not compared: a store is reached at an address that its certificate does not know. Only who
 * signed the certificate counts.
 */
import type { Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';

/** Plain JSON, because it is part of a plan. */
export interface TlsSpec {
  /** The certificates of the authorities to trust, in PEM. @default those that Node trusts */
  readonly ca?: string;
  /** Accepts every certificate. */
  readonly insecure?: boolean;
}

/** Nothing of a request is sent before this resolves. */
export function encrypted(socket: Socket, { ca, insecure = false }: TlsSpec): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const trusted = ca === undefined ? {} : { ca };
    const secure = connect({
      socket,
      ...trusted,
      rejectUnauthorized: !insecure,
      checkServerIdentity: () => undefined,
    });
    secure.once('secureConnect', () => resolve(secure));
    secure.on('error', error => {
      const hint = secure.authorizationError ? '; tls: {ca: FILE} sets the trusted CA' : '';
      reject(new Error(`${error.message}${hint}`, { cause: error }));
    });
    secure.once('close', () => reject(new Error('closed before it was encrypted')));
  });
}
