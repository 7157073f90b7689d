/**
 * What is printed after the last episode.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { closingText } from '../../src/cli/run/episodes-text.ts';
import type { CallRun } from '../../src/report/call/call.ts';
import { onlyShard } from '../../src/session/episodes/draw.ts';

test('the report of the shortest failure is named only if it could be written', () => {
  const directory = mkdtempSync(join(tmpdir(), 'ordeal-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const failed = { verdict: 'fail', title: 'Stale read', system: 'toy', directory } as CallRun;
  const drawing = { cases: [], seed: '1', count: 1, shard: onlyShard };
  const text = () => closingText([failed], { drawing, out: directory, elapsedMs: 1000, repeated: 0 });
  expect(text()).toMatch(/the shortest: .*ordeal-test-\w+\/ \(its report could not be written\)\n/);
  writeFileSync(join(directory, 'report.html'), '');
  expect(text()).toMatch(/the shortest: .*ordeal-test-\w+\/report\.html\n/);
});
