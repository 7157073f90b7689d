/**
 * No secret leaves: a store logs its password, and repeats the token of its clients, in several spellings. Neither is in any
 * file of the run, however it is packed, nor on the terminal.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { Workplace } from '../../promises/ordeal.ts';
import { tells } from '../../tells.ts';

const password = 'hunter2/is "good" & old';
const token = 'tok-0123456789-abcdef';
const isIn = (bytes: Buffer) => tells(bytes, [password, token]);

afterEach(() => void vi.unstubAllEnvs());

test('a secret is in no file of a run and not on the terminal, and a plan needs it again', async () => {
  using workplace = new Workplace();
  vi.stubEnv('PASSWORD', password);
  vi.stubEnv('TOKEN', token);
  const { exit, stdout, stderr } = await workplace.ordeal('run', join(import.meta.dirname, 'run.yaml'));
  expect(exit, stdout + stderr).toBe(0);
  expect(stderr).toContain(': PASSWORD, TOKEN');
  expect(isIn(Buffer.from(stdout + stderr))).toBe(false);

  const run = workplace.latest('');
  const files = readdirSync(run, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile())
    .map(({ parentPath, name }) => relative(run, join(parentPath, name)));
  expect(files).toEqual(
    expect.arrayContaining(['plan.json', 'history.jsonl', 'verdict.json', 'report.html', 'nodes/store.log']),
  );
  expect(files.filter(file => isIn(readFileSync(join(run, file))))).toEqual([]);

  const log = readFileSync(join(run, 'nodes/store.log'), 'utf8').split('\n');
  // Standard output and standard error reach the log in any order.
  expect(log.filter(line => line.includes('PASSWORD')).toSorted()).toEqual(
    [
      'started with ${PASSWORD}',
      'started with ${PASSWORD}',
      'started with {"password": "${PASSWORD}"}',
      'or Om${PASSWORD}IQ==',
      'or YTp${PASSWORD}CE=',
      'or YmM6${PASSWORD}Qh',
      '${PASSWORD}',
    ].toSorted(),
  );
  expect(readFileSync(join(run, 'history.jsonl'), 'utf8')).toContain('I do not obey Bearer ${TOKEN}, ${PASSWORD}');

  vi.stubEnv('TOKEN', undefined);
  const again = await workplace.ordeal('run', '--plan', join(run, 'plan.json'));
  expect(again).toMatchObject({ exit: 64, stdout: '' });
  expect(again.stderr).toMatch(/MISSING_VARIABLE: .*\bTOKEN\b/);
});
