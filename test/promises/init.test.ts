/**
 * What `ordeal init` writes runs as it is, and it replaces no file unless it is told to.
 */
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { mentioning, withSnapshot } from '../messages.ts';
import { Workplace } from './ordeal.ts';

const example = fileURLToPath(new URL('../../examples/node.py', import.meta.url));

test.concurrent.each([
  ['an empty folder', null],
  ['a folder with a node in Python', example],
])('the configuration of %s runs', async (_, program) => {
  using workplace = new Workplace();
  if (program !== null) copyFileSync(program, join(workplace.out, 'node.py'));
  const written = await workplace.ordeal('init');
  expect([written.exit, written.stdout]).toEqual([0, expect.stringContaining('next:  npx ordeal run ordeal.yaml')]);
  expect(written.stderr.includes('toy store')).toBe(program === null);
  // With some seeds no fault might take effect in so short a run.
  const flags = ['--profile', 'gate', '--time-limit', '4s', '--timeout', '1s', '--seed', '5'];
  const { exit, stdout, stderr } = await workplace.ordeal('run', 'ordeal.yaml', ...flags);
  expect(exit, stdout + stderr).toBe(0);
});

test('a file that is there is kept, unless it is forced', async () => {
  using workplace = new Workplace();
  const file = join(workplace.out, 'ordeal.yaml');
  await workplace.ordeal('init');
  const before = readFileSync(file, 'utf8');
  copyFileSync(example, join(workplace.out, 'node.py'));
  const refused = await workplace.ordeal('init');
  expect([refused.exit, withSnapshot(refused.stderr)]).toEqual([64, mentioning('FILE_EXISTS', '--force')]);
  expect(readFileSync(file, 'utf8')).toBe(before);
  expect((await workplace.ordeal('init', '--force')).exit).toBe(0);
  expect(readFileSync(file, 'utf8')).toContain('bin: python3 node.py');
});

test('a folder that was prepared for Antithesis needs no configuration, and gets one if it is forced', async () => {
  using workplace = new Workplace();
  writeFileSync(join(workplace.out, 'compose.yaml'), 'services: {store: {image: redis}}\n');
  writeFileSync(join(workplace.out, 'notes.md'), 'Perhaps we try Antithesis.\n');
  const { stdout } = await workplace.ordeal('init');
  expect(stdout).toContain('next:  npx ordeal run .\nor:    npx ordeal init --force');
  expect(existsSync(join(workplace.out, 'ordeal.yaml'))).toBe(false);
  expect((await workplace.ordeal('init', '--force')).stdout).toContain('wrote: ordeal.yaml');
});

test.concurrent.each([
  ['may lose its data in a restart', 'kill', 'False', 0],
  ['must not lose writes in a partition', 'partition-random-halves', 'True', 1],
])('with --storage memory, a store %s', async (_, fault, isBroken, code) => {
  using workplace = new Workplace();
  // The broken one acknowledges a write before it has reached the first node.
  const early = `        if ${isBroken} and body["type"] == "write":
            send(source, {"type": "write_ok", "in_reply_to": body["msg_id"]})
            del waiting[next_id]
`;
  writeFileSync(join(workplace.out, 'node.py'), readFileSync(example, 'utf8') + early);
  expect((await workplace.ordeal('init', '--storage', 'memory')).exit).toBe(0);
  const flags = ['--workload', 'write-once', '--nodes', '3', '--fault', fault, '--time-limit', '4s', '--seed', '5'];
  const { exit, stdout, stderr } = await workplace.ordeal('run', 'ordeal.yaml', ...flags);
  expect(exit, stdout + stderr).toBe(code);
  const { diagnosis } = workplace.json('verdict.json') as { diagnosis: { findings: { violation: string }[] } };
  expect(diagnosis.findings.map(({ violation }) => violation)).toContain('lost-write');
});
