/** CI runs the tests that a change affects, and more when in doubt. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checksIn, fullSizeProperties, select } from '../../.ci/selection.mjs';

const root = join(import.meta.dirname, '../..');
const checks = checksIn(root);
const selectedBy = (...changed) => select(checks, changed).selected.map(({ path }) => path);

test('every covered path exists', () => {
  const missing = checks.flatMap(({ path, covers }) =>
    covers.filter(each => !existsSync(join(root, each.replace(/\*$/, '')))).map(each => `${path}: ${each}`),
  );
  expect(missing).toEqual([]);
});

test.each([
  ['src/run/crash-states/restart.ts', 'test/docker/crash-states.test.ts'],
  ['src/wrapper/holds.c', 'test/docker/holds.test.ts'],
  ['src/runtime/kubernetes/agent.sh', '.ci/kubernetes'],
  ['examples/nightly/swarm.sh', '.ci/swarm'],
  ['examples/compose-store/ordeal.yaml', 'test/docker/attach.test.ts'],
  ['bench/crash-states/power-loss.mjs', 'test/docker/crash-models.test.ts'],
  ['scripts/build.mjs', '.ci/release'],
  ['docs/getting-started/3-audit.md', 'test/docker/tutorial.test.ts'],
  ['test/docker/links.test.ts', 'test/docker/links.test.ts'],
  ['test/docker/race-store/store.c', 'test/docker/holds.test.ts'],
  ['test/contract/cluster.ts', 'test/docker/cluster.test.ts'],
  ['test/promises/__snapshots__/nightly.test.ts.snap', 'test/promises/nightly.test.ts'],
])('%s selects %s, but not everything', (changed, check) => {
  expect(selectedBy()).not.toContain(check);
  expect(selectedBy(changed)).toContain(check);
  expect(selectedBy(changed).length).toBeLessThan(checks.length);
});

test.each(['package-lock.json', 'src/base/time.ts', 'src/new-folder/new.ts', '.ci/run', 'test/forget-secrets.ts'])(
  '%s selects everything',
  changed => {
    expect(selectedBy(changed)).toHaveLength(checks.length);
  },
);

test('every change runs the canaries', () => {
  const canaries = ['audits', 'simulated', 'crash-state', 'race'].map(name => `test/canaries/${name}.test.ts`);
  expect(selectedBy()).toEqual(expect.arrayContaining(canaries));
});

test('a further change never drops a test', () => {
  const paths = fc.array(fc.constantFrom(...new Set(checks.flatMap(({ uses }) => [...uses]))), { maxLength: 3 });
  fc.assert(
    fc.property(paths, paths, (first, fix) => {
      const afterFix = new Set(selectedBy(...first, ...fix));
      expect(selectedBy(...first).filter(path => !afterFix.has(path))).toEqual([]);
    }),
  );
});

test('properties run at full size when their own source changes', () => {
  const paths = fullSizeProperties(checks, ['src/checker/sequential/new.ts']).map(({ path }) => path);
  expect(paths).toContain('test/checker/sequential/fuzz.slow.test.ts');
  expect(paths).not.toContain('test/checker/linearizable/fuzz.slow.test.ts');
});

test('one monitor does not run the properties of the others at full size', () => {
  const changed = ['src/checker/linearizable/monitor/set/new.ts'];
  const paths = fullSizeProperties(checks, changed).map(({ path }) => path);
  expect(paths.filter(path => path.includes('/monitor/'))).toEqual([
    'test/checker/linearizable/monitor/set.slow.test.ts',
  ]);
  expect(paths).toContain('test/checker/linearizable/fuzz.slow.test.ts');
});
