/** `ORDEAL_TESTS=all` is the one switch that runs every test. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { requested } from './requested.ts';

afterEach(() => vi.unstubAllEnvs());

test.each([
  ['all', undefined, 'all'],
  ['all', 'etcd', 'etcd'],
  [undefined, undefined, undefined],
])('with ORDEAL_TESTS=%s and ORDEAL_STORES=%s, the request is %s', (tests, stores, request) => {
  vi.stubEnv('ORDEAL_TESTS', tests);
  vi.stubEnv('ORDEAL_STORES', stores);
  expect(requested('ORDEAL_STORES')).toBe(request);
});

test('no test has a switch that ORDEAL_TESTS=all leaves off', () => {
  const paths = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' });
  const switches = paths
    .filter(path => path.endsWith('.ts') && path !== 'requested.ts')
    .flatMap(path => {
      const text = readFileSync(join(import.meta.dirname, path), 'utf8');
      const variables = Array.from(text.matchAll(/process\.env\['(ORDEAL_\w+)'\]/g), ([, name]) => name);
      const takingAll = variables.filter(name => text.includes(`${name}=all`) || text.includes(`${name}'] === 'all'`));
      return takingAll.map(name => `${path}: ${name}`);
    });
  expect(switches, 'read them with requested() from test/requested.ts').toEqual([]);
});
