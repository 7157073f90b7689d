import { expect, test } from 'vitest';
import { FakeNode } from './fake-node.ts';

test.each([
  [300, 'running'],
  [60_000, 'paused'],
])('a resumed node that the engine reports as paused for %i ms more is %s', async (noticeMs, status) => {
  const { pod, clock } = new FakeNode({ noticeMs });
  await pod.launch();
  await pod.pause('all');
  await pod.resume();
  expect(await clock.run(pod.inspect())).toMatchObject({ status });
});
