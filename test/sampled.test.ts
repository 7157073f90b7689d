/** `ORDEAL_SAMPLE=all` is the one switch that runs every test. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { requested, sampled } from './sampled.ts';

afterEach(() => vi.unstubAllEnvs());

test.each([
  ['all', undefined, 'all'],
  ['all', 'etcd', 'etcd'],
  ['c0ffee', undefined, undefined],
  [undefined, undefined, undefined],
])('with ORDEAL_SAMPLE=%s and ORDEAL_STORES=%s, the request is %s', (sample, stores, request) => {
  vi.stubEnv('ORDEAL_SAMPLE', sample);
  vi.stubEnv('ORDEAL_STORES', stores);
  expect(requested('ORDEAL_STORES')).toBe(request);
});

test('over many commits, every row gets its turn', () => {
  const rows = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
  const seen = new Set();
  for (let commit = 0; commit < 50; commit++) {
    vi.stubEnv('ORDEAL_SAMPLE', String(commit));
    for (const row of sampled(1, rows)) seen.add(row);
  }
  expect(seen).toEqual(new Set(rows));
});

test('no test has a switch that ORDEAL_SAMPLE=all leaves off', () => {
  const paths = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' });
  const switches = paths
    .filter(path => path.endsWith('.ts') && path !== 'sampled.ts')
    .flatMap(path => {
      const text = readFileSync(join(import.meta.dirname, path), 'utf8');
      const variables = Array.from(text.matchAll(/process\.env\['(ORDEAL_\w+)'\]/g), ([, name]) => name);
      const takingAll = variables.filter(name => text.includes(`${name}=all`) || text.includes(`${name}'] === 'all'`));
      return takingAll.map(name => `${path}: ${name}`);
    });
  expect(switches, 'read them with requested() from test/sampled.ts').toEqual([]);
});
