/**
 * Tells whether a node of an unknown store is ready: its port listens, or it answers over HTTP.
 *
 * How it can mislead: behind a published port a proxy listens even when the node does not. There, ask for an answer
 * over HTTP.
 */
import { getOnce, type HttpOptions } from '../../client/http-connection.ts';
import { type ConnectOptions, connectTo } from '../../client/socket.ts';

/** Null, or a sentence that says what is missing. Never rejects. */
export async function listens(options: ConnectOptions): Promise<string | null> {
  const { host, port } = options.endpoint;
  try {
    await connectTo(options, socket => void socket.destroy());
    return null;
  } catch (error) {
    return `nothing listens on ${host}:${port} yet: ${(error as Error).message}`;
  }
}

export interface HttpQuestion extends HttpOptions {
  readonly path: string;
  /** The statuses that mean ready; any answer will do when it is empty. */
  readonly status: readonly number[];
}

/** Null, or a sentence that says what is missing. Never rejects. */
export async function answersHttp({ path, status, ...options }: HttpQuestion): Promise<string | null> {
  const url = `${options.tls ? 'https' : 'http'}://${options.endpoint.host}:${options.endpoint.port}${path}`;
  try {
    const answer = await getOnce(options, path);
    if (status.length === 0 || status.includes(answer.status)) return null;
    return `${url} answers with status ${answer.status}, not ${status.join(' or ')}`;
  } catch (error) {
    return `${url} does not answer yet: ${(error as Error).message}`;
  }
}
