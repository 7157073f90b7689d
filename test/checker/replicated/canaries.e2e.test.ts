/**
 * Replicas that agree and are wrong must fail `ordeal run`, and their correct twins must pass.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Workplace } from '../../promises/ordeal.ts';

test.concurrent.for([
  ['or-set --checker add-wins-set', 'set add', null],
  ['or-set --checker add-wins-set', 'set last', 'A concurrent write was lost'],
  ['mv-register', 'siblings add', null],
  ['mv-register', 'siblings last', 'A concurrent write was lost'],
  ['sequence', 'list add', null],
  ['sequence', 'list add sorts', 'An element was inserted in the wrong place'],
] as const)('%s on "%s" finds %s', async ([workload, store, title]) => {
  using place = new Workplace();
  const bin = `${process.execPath} ${join(import.meta.dirname, 'node.mjs')} ${store}`;
  const config = { bin, nodes: 2, seed: '1', rate: 200, 'time-limit': '4s', 'stable-for': '300ms' };
  writeFileSync(join(place.out, 'ordeal.yaml'), JSON.stringify(config));
  const { exit, stdout, stderr } = await place.ordeal(
    'run',
    'ordeal.yaml',
    '--fault',
    'partition-one',
    '--workload',
    ...workload.split(' '),
  );
  expect(exit, stdout + stderr).toBe(title ? 1 : 0);
  if (title) expect(stdout).toContain(title);
});
