/** A linearizable store on a loopback port: `/ACTION/KEY`, with arguments in the query, the body or headers. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

/** A broken store acknowledges every third change without applying it. */
export async function startStore({ isBroken }) {
  const actions = actionsOf({ isBroken });
  let flaky = 0;
  const respond = async (request, response) => {
    const { action, ...given } = await argumentsOf(request);
    const trouble = given.sometimes && ++flaky % 7 === 0 ? given.sometimes : null;
    const {
      status = 200,
      headers,
      ...body
    } = trouble === 'busy' ? { status: 503 } : (actions[action]?.(given) ?? { done: true });
    if (trouble === 'disconnect') return response.destroy();
    response.writeHead(trouble === 'error' ? 500 : status, headers);
    return response.end(given.as === 'text' ? String(body.value) : JSON.stringify(body));
  };
  const server = createServer((request, response) => void respond(request, response).catch(() => response.destroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

async function argumentsOf(request) {
  const { pathname, searchParams } = new URL(request.url, 'http://127.0.0.1');
  const [, action, ...key] = pathname.split('/').map(decodeURIComponent);
  const body = await text(request);
  const { 'x-value': value = body, 'if-match': revision, 'content-type': type } = request.headers;
  return {
    action,
    key: key.join('/'),
    value,
    revision,
    ...Object.fromEntries(searchParams),
    ...(type?.includes('form') && Object.fromEntries(new URLSearchParams(body))),
    ...(body.startsWith('{') && JSON.parse(body)),
  };
}

function actionsOf({ isBroken }) {
  const values = new Map();
  let changes = 0;
  const put = (key, value) => {
    // The keys of the self-test have nine or ten digits.
    if (!isBroken || /\d{9}$/.test(key) || ++changes % 3 > 0) values.set(String(key), value);
  };
  const revisionOf = key => `"${encodeURIComponent(values.get(key))}"`;
  return {
    login: () => ({ headers: { 'set-cookie': 'session=1' } }),
    read({ key }) {
      const value = values.get(String(key));
      if (value === undefined) return { status: 404 };
      return { value, map: { [key]: value }, headers: { etag: revisionOf(key), 'x-value': encodeURIComponent(value) } };
    },
    write: ({ key, value, revision }) => (revision && revision !== revisionOf(key) ? { status: 412 } : put(key, value)),
    cas: ({ key, from, value }) =>
      JSON.stringify(values.get(key) ?? null) === JSON.stringify(from) ? put(key, value) : { status: 409 },
    delete: ({ key }) => void values.delete(key),
    add: ({ key, value }) => put(key, [...(values.get(key) ?? []), value]),
    sum: ({ key }) => ({ value: (values.get(key) ?? []).reduce((sum, each) => sum + each, 0) }),
    batch({ entries }) {
      for (const [key, value] of Object.entries(entries)) put(key, value);
    },
    scan({ prefix = '', from, to, order }) {
      const pairs = [...values].filter(
        ([key]) => key.startsWith(prefix) && key >= String(from ?? '') && key <= String(to ?? '~'),
      );
      pairs.sort(([a], [b]) => (a < b === (order !== 'reverse') ? -1 : 1));
      return { pairs, map: Object.fromEntries(pairs), objects: pairs.map(([key, value]) => ({ key, value })) };
    },
  };
}
