/**
 * Health conditions and restart policies, on nodes that are shell scripts.
 *
 * @covers src/runtime/docker/* src/runtime/docker/container src/runtime/docker/pod src/runtime/* src/runtime/nodes
 * @covers src/config/compose src/system/described
 */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { systemClock } from '../../../src/base/time.ts';
import { temporaryFolder } from '../../../src/cli/temporary-folder.ts';
import { DockerCluster, type DockerClusterOptions } from '../../../src/runtime/docker/cluster.ts';
import type { PodSpec } from '../../../src/runtime/docker/spec.ts';

const script = (line: string, more: Partial<PodSpec> = {}): PodSpec => ({
  image: { name: 'debian:bookworm-slim' },
  command: ['sh', '-c', line],
  ports: [],
  ...more,
});
const check = (line: string) => ({
  test: ['CMD-SHELL', line],
  intervalMs: 100,
  timeoutMs: 5_000,
  startPeriodMs: 0,
  retries: 1,
});
const restart = { always: false, attempts: 2 };
const countStart = 'echo >> /starts; n=$(wc -l < /starts)';

function start(directory: string, pods: Record<string, PodSpec>, more: Partial<DockerClusterOptions>) {
  const pod: DockerClusterOptions['pod'] = ({ name }) => pods[name]!;
  const usual = { directory, clock: systemClock(), random: Random.fromSeed(1), ready: async () => null };
  return DockerCluster.start({ ...usual, nodes: Object.keys(pods), pod, ...more });
}

test('a node whose dependency is ready but never healthy is not started', async () => {
  using folder = temporaryFolder('start-up');
  const pods = {
    a: script('sleep 99', { healthy: check('false') }),
    b: script('sleep 99', { dependsOn: { a: 'healthy' } }),
  };
  const asked = new Set<string>();
  const starting = start(folder.path, pods, { readyDeadlineMs: 500, ready: async node => (asked.add(node), null) });
  await expect(starting).rejects.toMatchObject({ code: 'NODE_NOT_READY' });
  expect([...asked]).toEqual(['a']);
});

test('nodes and jobs that fail while starting are restarted, a bounded number of times', async () => {
  using folder = temporaryFolder('start-up');
  const pods = {
    a: script('sleep 99', { healthy: check('true') }),
    b: script(`${countStart}; case $n in 3|5) echo up; exec sleep 99;; esac; exit 7`, {
      restart,
      dependsOn: { a: 'healthy', job: 'completed' },
    }),
  };
  let isUp = false;
  await using cluster = await start(folder.path, pods, {
    support: { job: script(`${countStart}; [ $n = 2 ]`, { restart }) },
    onCreated: async created => created.onLog('b', () => (isUp = true)),
    // As with a quorum, a is not ready without b.
    ready: async () => (isUp ? null : 'b is down'),
  });
  expect(cluster.takeNotes()).toEqual([
    expect.stringMatching(/^b .* 7 .* 2 times/),
    expect.stringMatching(/^job .* 1 time/),
  ]);
  const killAndStart = async (): Promise<void> => {
    await cluster.processes.kill('b');
    isUp = false;
    await cluster.processes.start('b');
  };
  await killAndStart();
  expect(cluster.takeNotes()).toEqual([expect.stringMatching(/^b .* 1 time/)]);
  await expect(killAndStart()).rejects.toMatchObject({ code: 'NODE_NOT_READY' });
  expect(await cluster.crashed).toContain('after 2 restarts');
});

test.each(['node', 'support'])('the death of a %s is named before a node that waits for it', async role => {
  using folder = temporaryFolder('start-up');
  const monitor = script('sleep 1; echo 12:00:00 FATAL no such role; exit 5');
  const starting = start(
    folder.path,
    { a: script('sleep 99'), ...(role === 'node' && { monitor }) },
    {
      ...(role === 'support' && { support: { monitor } }),
      readyDeadlineMs: role === 'node' ? 600_000 : 8_000,
      ready: async node => (node === 'a' ? 'it waits for its monitor' : null),
    },
  );
  await expect(starting).rejects.toThrow(/^monitor exited with code 5.*no such role/);
});
