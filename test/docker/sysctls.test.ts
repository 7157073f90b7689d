/** Containers have the network settings that the user gave them, and none of ordeal's. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { textCluster, textPod } from './text-cluster.ts';

const printSettings = 'cd /proc/sys/net/ipv4; grep . tcp_*retries* tcp_rto* tcp_keepalive* 2>/dev/null; true';
const docker = (...words: string[]): string => execFileSync('docker', words, { encoding: 'utf8' }).trim();

test.each(['direct', 'overlay'] as const)('sysctls apply to their own container in the %s network', async network => {
  const sysctls = {
    'net.ipv4.tcp_retries2': '5',
    'net.ipv4.no_such_key': '1',
    'net.ipv4.icmp_echo_ignore_all': '1',
    'net.ipv6.conf.all.disable_ipv6': '1',
  };
  const notes: string[] = [];
  using fixture = await textCluster({
    network,
    ipv6: true,
    nodes: ['n1', 'n2'],
    pod: ({ name }) => ({ ...textPod, ...(name === 'n1' && { sysctls }) }),
    support: { proxy: { ...textPod, sysctls } },
    onNote: note => notes.push(note),
  });
  await using cluster = fixture.cluster;
  const settingsOf = (name: string): string =>
    docker('exec', `ordeal-${cluster.run}-${name}`, 'sh', '-c', printSettings);
  const image = docker('inspect', '--format={{.Image}}', `ordeal-${cluster.run}-n1`);
  const defaults = docker('run', '--rm', '--network=none', '--entrypoint=sh', image, '-c', printSettings);
  const changed = defaults.replace(/tcp_retries2:\d+/, 'tcp_retries2:5');
  expect(changed).not.toBe(defaults);
  expect(['n1', 'n2', 'proxy'].map(settingsOf)).toEqual([changed, defaults, changed]);
  expect(notes).toEqual([expect.stringContaining('net.ipv4.no_such_key')]);
  const links = [
    { from: 'n1', to: 'n2' },
    { from: 'n2', to: 'n1' },
  ];
  expect(await cluster.network.probe!(links)).toEqual([true, true]);
});
