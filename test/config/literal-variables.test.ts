/** A variable in a configuration is replaced, or else reported. */
import { expect, test } from 'vitest';
import { hide } from '../../src/base/secrets/secrets.ts';
import { planRun } from '../../src/config/plan/plan-run.ts';
import { parseRunFile } from '../../src/config/run-file.ts';

const functions = {
  read: { request: 'GET /{key}', ok: { status: 200, value: 'body' } },
  write: { request: { method: 'PUT', path: '/{key}', body: '{value}' }, ok: 200 },
};
const store = more => ({ system: { image: 'a', client: { port: 80, functions }, ...more } });
const read = (configuration, more = {}) =>
  parseRunFile(JSON.stringify(configuration), 'ordeal.yaml', { environment: { MODE: 'fast', ...more } });
const withHeader = { client: { port: 80, functions, headers: { mode: '${MODE}' } } };

test.each([
  ['system.environment.MODE', store({ environment: { MODE: '${MODE}' } })],
  ['system.environment[0]', store({ environment: ['MODE=${MODE:-ok}'] })],
  ['system.environment.MODE', store({ environment: { MODE: '${MODE}' }, ...withHeader })],
  ['system.command[1]', store({ command: ['db', '--mode=${MODE}'], environment: { MODE: 'a' } })],
  ['system.command[2]', store({ command: ['sh', '-c', 'db ${MODE}'] })],
  ['system.files', store({ files: { '/db.conf': 'mode ${MODE}' } })],
  ['seed', { seed: '${MODE}' }],
  ['profiles.a.seed', { profiles: { a: { seed: '${MODE}' } } }],
])('%s is reported', async (path, configuration) => {
  const { notices } = await planRun(read(configuration).request);
  expect(notices.filter(notice => notice.includes('${MODE}'))).toEqual([expect.stringContaining(path)]);
});

test.each([
  store(withHeader),
  store({ connection: { user: 'a', password: '${MODE}' } }),
  store({ command: ['sh', '-c', 'db ${MODE}'], environment: { MODE: null } }),
  store({ command: ['sh', '-c', 'MODE=a; db ${MODE} ${HOSTNAME}'] }),
  { 'x-headers': { mode: '${MODE}' }, ...store(withHeader) },
])('what ordeal or a shell replaces is not: %#', configuration => {
  expect(read(configuration).request.notices).toBeUndefined();
});

test('the text stays as it is, and the advice passes the value', () => {
  const environmentOf = MODE =>
    read(store({ environment: { MODE } })).request.described.choice.described.pods.pod.environment;
  expect(['${MODE}', null].map(environmentOf)).toEqual([{ MODE: '${MODE}' }, { MODE: 'fast' }]);
});

const optionsOf = ({ request, cases, options }) =>
  JSON.stringify([request, cases, options], (key, value) => (key === 'places' || key === 'place' ? undefined : value));

test.each([
  ['30s', text => ({ 'time-limit': text })],
  ['3', text => ({ nodes: text })],
  ['true', text => ({ overlap: text })],
  ['required', text => ({ liveness: text })],
  ['lin-kv', text => ({ workload: text })],
  ['partition', text => ({ fault: ['kill', text] })],
  ['15s', text => ({ thresholds: [`recovery < ${text}`] })],
  ['10m', text => ({ for: text })],
  ['200', text => ({ cases: [{ name: 'a', rate: text }] })],
  ['lin-kv', text => ({ matrix: { workload: [text, 'rw-kv'] } })],
  ['1.24.0-rc', text => store({ image: `store:${text}` })],
  ['8080', text => store({ client: { port: text, functions } })],
])('a variable with the value %s works like that value', (value, configure) => {
  const expected = optionsOf(read(configure(value)));
  expect(optionsOf(read(configure('${VALUE}'), { VALUE: value }))).toBe(expected);
  expect(optionsOf(read(configure(`\${VALUE:-${value}}`)))).toBe(expected);
  expect(hide(value)).toBe(value);
});

test('a number whose variable is not set is rejected with its name', () => {
  expect(() => read({ nodes: '${COUNT}' })).toThrow('the variable COUNT is not set');
});

test('a file still works if only a profile that is not selected lacks its variable', () => {
  const { request } = read({ profiles: { nightly: { 'time-limit': '${LIMIT}' } } });
  expect(request.notices).toEqual([expect.stringContaining('${LIMIT}')]);
});

test('a variable in a malformed request stays secret', () => {
  const bad = { request: 'FETCH?token=${TOKEN}', ok: 200 };
  const text = JSON.stringify(store({ client: { port: 80, functions: { ...functions, read: bad } } }));
  let message = '';
  try {
    parseRunFile(text, 'ordeal.yaml', { environment: { TOKEN: 'made-up-token' } });
  } catch (error) {
    message = hide(error.message);
  }
  expect(message).toContain('request');
  expect(message).not.toContain('made-up-token');
});

test('shards may differ in a variable of their budget, but not of their workload', () => {
  const written = key => ['10m', '20m'].map(VALUE => read({ [key]: '${VALUE}' }, { VALUE }).written.join());
  expect([new Set(written('for')).size, new Set(written('time-limit')).size]).toEqual([1, 2]);
});

test('every case gets the notice', () => {
  const { cases } = read({ cases: [{ name: 'a', seed: '${MODE}' }] });
  expect(cases[0].request.notices).toHaveLength(1);
});
