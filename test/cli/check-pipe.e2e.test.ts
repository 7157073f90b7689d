import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { scratchDirectory } from '../history/files.ts';
import { entry } from '../promises/ordeal.ts';

const recorded = 'histories/stale-read.jsonl';

test.each([
  ['a recording', readFileSync(recorded, 'utf8')],
  ['JSON Lines', '{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"ok","value":7}\n'],
  ['EDN', '{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value 7}\n'],
])('with --bail, a violation in %s ends the command while the pipe is still open', async (_, text) => {
  const child = execa(process.execPath, [entry, 'check', '-', '--bail', '--json'], { reject: false, timeout: 20_000 });
  child.stdin.write(text);
  const { exitCode, stdout } = await child;
  expect([exitCode, JSON.parse(stdout).verdict]).toEqual([1, 'fail']);
});

test.each([`gzip <${recorded} | "$@" -`, `"$@" <(cat ${recorded})`])('--report works with %s', async line => {
  const page = join(scratchDirectory(), 'page.html');
  const { exitCode } = await execa('bash', ['-c', line, 'bash', process.execPath, entry, 'check', '--report', page], {
    reject: false,
  });
  expect([exitCode, existsSync(page)]).toEqual([1, true]);
});
