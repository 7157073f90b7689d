/** HTTP clients for `store.mjs`, in the forms that the guide allows. `options` are further keys of the configuration. */

const get = (path, value = '$.value') => ({ request: `GET ${path}`, ok: { status: 200, value }, 'not-found': 404 });
const post = (path, body, headers) => ({ request: { method: 'POST', path, body, headers }, ok: 200 });
const form = { 'content-type': 'application/x-www-form-urlencoded' };

/** The functions of a store whose keys are written like this. */
const keyed = key => ({
  read: get(`/read/${key}`),
  write: post(`/write/${key}`, { value: '{value}' }),
  delete: { request: `DELETE /delete/${key}`, ok: [200, 404] },
  'clean-up-key': { request: `DELETE /clean/${key}`, ok: 200 },
});
const client = (functions, options) => ({
  functions: { ...keyed('{key}'), ...functions },
  options: { workload: 'rw-kv', ...options },
});

const shared = each => ({ ...each, isShared: true });

const cas = { ...post('/cas/{key}', { from: '{from}', value: '{to}' }), refused: 409 };
const readRevision = { request: 'GET /read/{key}', ok: [200, 404], keep: { revision: { header: 'ETag' } } };
const logIn = { ...post('/login'), 'only-reads': true, keep: { session: { header: 'Set-Cookie' } } };
const keyless = read => ({
  add: post('/add/{run.namespace}', { value: '{value}' }),
  read: get(`/${read}/{run.namespace}`),
  'clean-up': post('/clean/{run.namespace}'),
});

const shaped = { shape: 'keys=300,reads=0.5,deletes=0.1' };
const keyForms = { plain: '@', prefixed: 'v2/app/k@' };
// A store may also return keys beyond those that were asked for.
const starts = { prefix: ['prefix', '{prefix}'], cursor: ['from', '{prefix}'], from: ['from', '{from}'] };
const scans = {
  ...Object.fromEntries(
    Object.entries(starts).map(([name, [field, start]]) => [name, key => get(`/scan?${field}=${key(start)}`, '$.map')]),
  ),
  range: key => get(`/scan?from=${key('{from}')}&to=${key('{to}')}&order=reverse`, '$.pairs'),
  posted: key => ({
    ...post('/scan', { from: key('{from}'), to: key('{to}') }),
    ok: { status: 200, value: '$.objects' },
  }),
};
const scanning = Object.entries(keyForms).flatMap(([keys, pattern]) => {
  const key = placeholder => pattern.replace('@', placeholder);
  return Object.entries(scans).map(([name, scan]) => [
    `scan-${name}-${keys}-keys`,
    client({ ...keyed(key('{key}')), scan: scan(key) }, shaped),
  ]);
});

export const clients = {
  json: shared(client({})),
  'plain-body': client({ read: get('/read/{key}?as=text', 'body'), write: post('/write/{key}', '{value}') }),
  'string-body': client({
    read: get('/read/{key}', { body: '"value":"(\\d+)"' }),
    write: post('/write/{key}', '{"value":"{value}"}', { 'content-type': 'application/json' }),
  }),
  form: client({
    read: get('/read?key={key}', "$.map['{key}']"),
    write: post('/write', 'key={key}&value={value}', form),
  }),
  'write-by-get': client({ write: { request: 'GET /write?key={key}&value={value}', ok: { body: 'true' } } }),
  'read-by-post': client({ read: { ...get(''), request: post('/read', { key: '{key}' }).request } }),
  headers: client({
    read: get('/read/{key}', { header: 'X-Value' }),
    write: post('/write/{key}', undefined, { 'x-value': '{value}' }),
  }),
  base64: client({
    read: get('/read/{key}', { base64: '$.value' }),
    write: post('/write/{key}', { value: '{value:base64}' }),
  }),
  session: client({ write: [logIn, post('/write/{key}', { value: '{value}' }, { cookie: '{session}' })] }),
  revision: client({
    write: [readRevision, { ...post('/write/{key}', { value: '{value}' }, { 'if-match': '{revision}' }), fail: 412 }],
  }),
  busy: client({ write: { ...post('/write/{key}?sometimes=busy', { value: '{value}' }), fail: [503] } }),
  'lost-response': client({ write: post('/write/{key}?sometimes=disconnect', { value: '{value}' }) }),
  'error-after-write': client({ write: post('/write/{key}?sometimes=error', { value: '{value}' }) }),
  ...Object.fromEntries(
    ['lin-kv', 'append', 'cas-counter'].map(workload => [workload, shared(client({ cas }, { workload }))]),
  ),
  ...Object.fromEntries(['write-once', 'recreate'].map(workload => [workload, client({}, { workload })])),
  'g-set': { functions: keyless('read'), options: { workload: 'g-set' }, isShared: true },
  'g-counter': { functions: keyless('sum'), options: { workload: 'g-counter' }, isShared: true },
  batch: client({ batch: post('/batch', { entries: { '{key}': '{value}', '{key2}': '{value}' } }) }, shaped),
  ...Object.fromEntries(scanning),
};

/** Sends a text in a header, to a counter that sometimes applies a request without responding. */
export function clientWithText(text) {
  const add = post('/add/{run.namespace}?sometimes=disconnect', { value: '{value}' }, { 'x-note': text });
  return shared({ functions: { ...keyless('sum'), add }, options: { workload: 'g-counter' } });
}
