/** Programs as people write them for Maelstrom: no run needs more than their command. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { shellWord } from '../../src/base/text.ts';
import { planRun } from '../../src/config/plan/plan-run.ts';
import type { RunRequest } from '../../src/config/request.ts';
import type { Verdict } from '../../src/outcome/verdict.ts';
import { runAndJudge } from '../../src/session/session.ts';

const out = mkdtempSync(join(tmpdir(), 'ordeal-maelstrom-'));
afterAll(() => rmSync(out, { recursive: true, force: true }));

async function run(interpreter: string, program: string, request: RunRequest): Promise<Verdict> {
  const [file = '', ...rest] = program.split(' ');
  const path = fileURLToPath(new URL(`maelstrom/${file}`, import.meta.url));
  const bin = [interpreter, path, ...rest].map(shellWord).join(' ');
  const { verdict } = await runAndJudge(await planRun({ seed: '1', ...request, bin }), { out });
  return verdict;
}

describe('correct programs pass under partitions', () => {
  test('nodes that never talk to each other, with ids of 64 bits', async () => {
    const verdict = await run('python3', 'unique_ids.py', { workload: 'unique-ids', nodes: 3, timeLimit: '2s' });
    expect(verdict.verdict, verdict.reasons.join('\n')).toBe('pass');
    expect(verdict.reasons).toContain('messages: none between nodes');
  });

  test('nodes that rest on a service, and wait for it without a deadline', async () => {
    const verdict = await run(process.execPath, 'counter.mjs', { workload: 'g-counter', nodes: 3, timeLimit: '4s' });
    expect(verdict.verdict, verdict.reasons.join('\n')).toBe('pass');
    // An addition takes one request to the service and its answer, a read takes four.
    const [, perOperation] = /messages: ([\d.]+) between nodes/.exec(verdict.reasons.join('\n')) ?? [];
    expect(Number(perOperation)).toBeGreaterThan(2);
    expect(Number(perOperation)).toBeLessThan(8);
  });
});

describe('a node that makes one mistake is told which', () => {
  const mistakes = {
    type: 'n0 responded with "echo" instead of "echo_ok"',
    field: 'malformed echo_ok from n0: it has no "echo"',
    in_reply_to:
      'messages from the nodes matched no request ("in_reply_to" must be its "msg_id"), such as {"type":"echo_ok"',
    newline: 'n0 printed ',
  };
  test.each(Object.entries(mistakes))('in the %s of its answers', async (mistake, sentence) => {
    const request = { workload: 'echo', nodes: 1, timeLimit: '500ms', timeout: '200ms' };
    const { verdict, reasons } = await run('python3', `wrong_echo.py ${mistake}`, request);
    expect(verdict).toBe('vacuous');
    expect(reasons.join('\n')).toContain(sentence);
  });

  test.each(['type', 'field'] as const)('and does not pass if only the %s of some answers is wrong', async mistake => {
    const { verdict, reasons } = await run('python3', `wrong_echo.py ${mistake} sometimes`, {
      workload: 'echo',
      nodes: 1,
      timeLimit: '1s',
    });
    expect([verdict, reasons.join('\n')]).toEqual(['unknown', expect.stringContaining(mistakes[mistake])]);
  });
});
