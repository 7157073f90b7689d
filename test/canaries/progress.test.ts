/** A Raft leader that sends but does not receive blocks a connected majority, unless it checks its quorum. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-test-'));

beforeAll(async () => {
  cpSync(join(import.meta.dirname, '../../bench/replication/raft'), folder, { recursive: true });
  const env = { CGO_ENABLED: '0', GOFLAGS: '-trimpath -buildvcs=false' };
  await execa('go', ['build', '-o', 'raftkv'], { cwd: folder, env });
}, 400_000);

afterAll(() => rmSync(folder, { recursive: true }));

async function run(mutant: string) {
  using place = new Workplace();
  const store = [
    '--bin',
    `env ELECTION_TICKS=4 MUTANT=${mutant} ${join(folder, 'raftkv')}`,
    '--nodes',
    '3',
    '--workload',
    'lin-kv',
  ];
  const gate = [
    '--fault',
    'none',
    '--time-limit',
    '3s',
    '--timeout',
    '2s',
    '--converge-within',
    '6s',
    '--threshold',
    'outage < 6s',
  ];
  const { exit, stdout, stderr } = await place.ordeal('run', ...store, ...gate, '--seed', '1');
  return { exit, output: stdout + stderr };
}

test.concurrent('a deaf leader crosses the threshold on outage, and the run names the links', async () => {
  const { exit, output } = await run('deaf-leader');
  expect(exit, output).toBe(4);
  expect(output).toMatch(/n\d→(n\d) and n\d→\1 were cut/);
});

test.concurrent('a leader that checks its quorum stays below it', async () => {
  const { exit, output } = await run('none');
  expect(exit, output).toBe(0);
  expect(output).toContain('a connected majority kept writing');
});
