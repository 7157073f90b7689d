/** Bugs of replication in the benchmark's Raft store. Each needs a change of leader, and a client that outlasts it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { Workplace } from '../promises/ordeal.ts';

const bench = join(import.meta.dirname, '../../bench/replication');

beforeAll(() => execa(join(bench, 'build.sh'), ['raftkv']).then(() => undefined), 400_000);

/** A broken store ends at its first violation, so its long time limit only rules out bad luck. */
async function run(mutant, ...flags) {
  using place = new Workplace();
  const text = readFileSync(join(bench, 'raft/ordeal.yaml'), 'utf8');
  writeFileSync(join(place.out, 'ordeal.yaml'), text.replace('MUTANT: none', `MUTANT: ${mutant}`));
  writeFileSync(join(place.out, 'leader.yaml'), 'hypothesis: It holds.\nrounds: [isolate-leader, pause-leader]\n');
  const { exit, stdout, stderr } = await place.ordeal(
    'run',
    'ordeal.yaml',
    '--concurrency',
    '6n',
    '--seed',
    '1',
    ...flags,
  );
  return { exit, output: stdout + stderr };
}

test.concurrent.for(['lease-read', 'match-by-index'])('the mutant %s fails', async mutant => {
  const { exit, output } = await run(mutant, '--fault', 'leader.yaml', '--time-limit', '2m', '--bail');
  expect(exit, output).toBe(1);
  expect(output).toContain('not linearizable');
});

test.concurrent('the correct store passes the same rounds, and more', async () => {
  const { exit, output } = await run('none', '--fault', 'elections', '--time-limit', '15s');
  expect(exit, output).toBe(0);
  expect(output).toMatch(/[1-9]\d* changes of leader/);
});

/** With only changes of members, the first round of this seed cuts off the newcomer. */
async function interrupt(mutant, ...flags) {
  using place = new Workplace();
  const config = parse(readFileSync(join(bench, 'raft/procedures.yaml'), 'utf8'));
  const system = { ...config.system, environment: { MUTANT: mutant }, maintenance: undefined };
  writeFileSync(join(place.out, 'ordeal.yaml'), stringify({ ...config, system }));
  const { exit, stdout, stderr } = await place.ordeal(
    'run',
    'ordeal.yaml',
    '--fault',
    'procedures',
    '--seed',
    '6',
    ...flags,
  );
  return { exit, output: stdout + stderr };
}

test.concurrent('a newcomer that founds its own cluster while it is cut off fails', async () => {
  const { exit, output } = await interrupt('join-or-found', '--time-limit', '2m', '--bail');
  expect(exit, output).toBe(1);
  expect(output).toContain('not linearizable');
});

test.concurrent('the correct store passes the same interrupted change of members', async () => {
  const { exit, output } = await interrupt('none', '--time-limit', '14s');
  expect(exit, output).toBe(0);
  expect(output).toContain('replace-member 1 of 1');
});
