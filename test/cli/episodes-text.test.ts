/**
 * What is printed after the last episode.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { closingText } from '../../src/cli/run/episodes-text.ts';
import type { CallRun } from '../../src/report/call/call.ts';
import { onlyShard } from '../../src/orchestrator/episodes/draw.ts';
import { withSnapshot } from '../messages.ts';

test('the report of the shortest failure is named only if it could be written', () => {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const failed = {
    verdict: 'fail',
    cause: 'a:b',
    title: 'Stale read',
    system: 'toy',
    directory,
    findings: [] as unknown,
  } as CallRun;
  const drawing = { cases: [], seed: '1', count: 1, shard: onlyShard };
  const text = () => closingText([failed], { drawing, out: directory, elapsedMs: 1000, repeated: 0 });
  const line = text()
    .split('\n')
    .find(each => each.includes('shortest: '));
  expect(withSnapshot(line?.replace(/\S*ordeal-test-\w+/, 'RUN'))).toMatch(/RUN\/ \(.+\)$/);
  writeFileSync(join(directory, 'report.html'), '');
  expect(text()).toMatch(/shortest: .*ordeal-test-\w+\/report\.html\n/);
});
