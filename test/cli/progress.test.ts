import { expect, test } from 'vitest';
import { progressFor } from '../../src/cli/run/progress.ts';
import { FakeClock } from '../fake-clock.ts';

/** The lines of a run with a fault every 2 s. The first has no effect, and the last ends during healing. */
async function linesOf({ faults, verbose = false, quiet = false, isAborted = false }) {
  const clock = new FakeClock();
  const lines = [];
  const stream = { isTTY: false, write: text => lines.push(text.trimEnd()) };
  const plan = { system: { name: 'toy' }, workload: 'lin-kv', timeLimitMs: faults * 2_000 };
  const { onEvent, close } = progressFor({ plan, clock, stream, quiet, verbose });
  const phase = name => onEvent({ type: 'phase', name, time: clock.now() });
  phase('start');
  phase('main');
  for (let id = 1; id <= faults; id++) {
    const fault = { id, kind: id === 1 ? 'pause' : 'kill', targets: ['n1'], description: 'n1' };
    onEvent({ type: 'fault', phase: 'begin', fault });
    await clock.until(id * 2_000);
    if (id === faults) phase('heal');
    onEvent({ type: 'fault', phase: 'end', fault: { ...fault, tookEffect: id > 1, evidence: 'pid 7' } });
  }
  if (!isAborted) for (const name of ['settle', 'final-reads', 'liveness', 'stop']) phase(name);
  close();
  return lines;
}

test('by default, progress is the phases and one summary of the faults', async () => {
  expect(await linesOf({ faults: 3 })).toMatchInlineSnapshot(`
    [
      "[  0.0 s] start: starting the nodes",
      "[  0.0 s] main: running the workload",
      "[  6.0 s] heal: undoing every fault",
      "[  6.0 s] faults: 3 injected (2 kill and 1 pause), 2 took effect",
      "[  6.0 s] settle: letting the replicas catch up",
      "[  6.0 s] final reads: reading from every node",
      "[  6.0 s] liveness: checking that the store accepts writes",
      "[  6.0 s] stop: stopping the nodes",
    ]
  `);
});

test('--verbose adds the begin and end of each fault', async () => {
  const usual = await linesOf({ faults: 2 });
  const all = await linesOf({ faults: 2, verbose: true });
  expect(all).toEqual(expect.arrayContaining(usual));
  expect(all.filter(line => !usual.includes(line))).toMatchInlineSnapshot(`
    [
      "[  0.0 s] fault #1 begins: pause n1",
      "[  2.0 s] fault #1 ended: pause n1; it had NO effect: pid 7",
      "[  2.0 s] fault #2 begins: kill n1",
      "[  4.0 s] fault #2 ended: kill n1; it took effect: pid 7",
    ]
  `);
});

test.each([8, 45, 300])('a run with %i faults prints at most 11 lines', async faults => {
  expect((await linesOf({ faults })).length).toBeLessThanOrEqual(11);
});

test('a long run is never silent for more than five minutes', async () => {
  const seconds = (await linesOf({ faults: 900 })).map(line => Number.parseFloat(line.slice(1)));
  expect(Math.max(...seconds.slice(1).map((time, at) => time - seconds[at]))).toBe(300);
});

test('an aborted run still gets its summary', async () => {
  expect(await linesOf({ faults: 3, isAborted: true })).toEqual((await linesOf({ faults: 3 })).slice(0, 4));
});

test('--quiet prints no progress', async () => {
  expect(await linesOf({ faults: 3, quiet: true })).toEqual([]);
});

test('a refused compare-and-set is not counted as failed', async () => {
  const clock = new FakeClock();
  const lines = [];
  const stream = { isTTY: false, write: text => lines.push(text) };
  const plan = { system: { name: 'toy' }, workload: 'lin-kv', timeLimitMs: 60_000 };
  const { onEvent, close } = progressFor({ plan, clock, stream, quiet: false, verbose: false });
  onEvent({ type: 'phase', name: 'main', time: 0 });
  for (const value of ['refused', 'refused', undefined]) {
    onEvent({ type: 'invoke', f: 'cas', process: 0 });
    onEvent({ type: 'fail', f: 'cas', process: 0, value });
  }
  await clock.until(30_001);
  close();
  expect(lines.join()).toContain('3 operations: 0 ok, 2 refused, 1 failed, 0 unknown, 0 pending');
});
