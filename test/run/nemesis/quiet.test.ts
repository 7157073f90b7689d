/** Time without faults, for which a test may ask. */
import { expect, test } from 'vitest';
import { sleep } from '../../../src/base/time.ts';
import { anyMessage, withSnapshot } from '../../messages.ts';
import { fault, isolate, reasons, stage } from './stage.ts';

test('active faults end at once, none begins before the time is over, and then they go on', async () => {
  const { clock, times, nemesis, cluster } = stage([
    isolate({ endMs: 2_000 }),
    fault({ id: 2, beginMs: 1_500, endMs: 1_800 }),
    fault({ id: 3, beginMs: 2_400, endMs: 4_000 }),
  ]);
  await clock.until(1_000);
  await clock.run(nemesis.quiet(1_500));
  expect(cluster.rules).toEqual([]);
  await clock.until(5_000);
  expect(times).toEqual(['begin 1 at 100', 'end 1 at 1000', 'begin 3 at 2500', 'end 3 at 4000']);
  expect(withSnapshot(reasons(nemesis))).toEqual([anyMessage]);
});

test('the time begins when nothing is left of the active faults', async () => {
  const { clock, times, nemesis, cluster } = stage([
    isolate({ endMs: 9_000 }),
    fault({ id: 2, beginMs: 2_000, endMs: 9_000 }),
  ]);
  await clock.until(1_000);
  cluster.before = call => (call === 'apply' ? sleep(clock, 2_000) : undefined);
  await clock.run(nemesis.quiet(1_500));
  const calmMs = clock.now() / 1e6;
  expect(calmMs).toBeGreaterThanOrEqual(3_000);
  cluster.before = () => undefined;
  await clock.until(9_000);
  expect(times.slice(1)).toEqual([`end 1 at ${calmMs}`, `begin 2 at ${calmMs + 1_500}`, 'end 2 at 9000']);
});

test('wishes that overlap become one', async () => {
  const { clock, times, nemesis } = stage([fault({ beginMs: 500, endMs: 5_000 })]);
  await clock.run(nemesis.quiet(1_000));
  await clock.run(nemesis.quiet(200));
  await clock.until(900);
  expect(times).toEqual([]);
  await clock.until(1_100);
  expect(times).toEqual(['begin 1 at 1000']);
});
