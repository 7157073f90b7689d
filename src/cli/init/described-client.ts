/**
 * The client in a configuration for a store of the user's: that of a built-in store if it probably speaks its protocol, otherwise
 * HTTP requests to adapt.
 */
import { likelyProtocol } from '../../client/catalogue.ts';
import type { FoundSystem } from './found-system.ts';

/** `image` is null for one that is built here. `system` is only the member `client`, and `found` the end of a sentence. */
export function describedClient(image: string | null, ports: readonly number[]): FoundSystem {
  const protocol = likelyProtocol(image, ports);
  if (protocol) {
    const own = ports.length === 0 || ports.includes(protocol.port) ? protocol.port : ports[0];
    return {
      system: `  client: {system: ${protocol.name}, ports: [${own}]}\n`,
      found: `; using the ${protocol.name} client`,
    };
  }
  const [port, ...others] = ports;
  const also = others.length === 0 ? '' : `  # it also listens on ${others.join(', ')}`;
  return {
    system: `  client:
    port: ${port === undefined ? '8080  # none is declared' : `${port}${also}`}
    # Adapt these requests. An unlisted response counts as an unknown outcome.
    functions:
      read: {request: 'GET /kv/{key}', ok: {status: 200, value: $.value}, not-found: null}
      write: {request: {method: PUT, path: '/kv/{key}', body: {value: '{value}'}}, ok: [200, 204]}
      # Without compare-and-set, omit this and run the workload rw-kv.
      cas: {request: {method: POST, path: '/kv/{key}', body: {from: '{from}', to: '{to}'}}, ok: [200, 204], refused: 409}
`,
    found: '',
    todo: 'adapt the port and requests to your store (see docs/guides/http-clients.md)',
  };
}
