/** The peer of `run.mjs`: restores the folders of three etcd processes, starts them, writes a key, reads all from each, and kills them. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const members = [1, 2, 3];
const keys = 20;
const clientUrl = member => `http://127.0.0.1:${23_790 + member}`;
const peerUrl = member => `http://127.0.0.1:${23_800 + member}`;

/** Calls `onRound` after each round. */
export async function restartEtcd(program, { rounds, onRound }) {
  const folder = mkdtempSync('/dev/shm/etcd-loop-');
  try {
    await withCluster(program, `${folder}/saved`, async () => {
      for (let write = 0; write < 500; write++) await call(1, 'put', write % keys);
    });
    for (let round = 0; round < rounds; round++) {
      rmSync(`${folder}/data`, { recursive: true, force: true });
      execFileSync('cp', ['-a', `${folder}/saved`, `${folder}/data`]);
      await withCluster(program, `${folder}/data`, async () => {
        await call(1, 'put', keys);
        for (const member of members) for (let key = 0; key < keys; key++) await call(member, 'range', key);
      });
      onRound();
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function withCluster(program, folder, task) {
  const children = members.map(member => {
    const settings = {
      name: `n${member}`,
      'data-dir': `${folder}/${member}`,
      'listen-client-urls': clientUrl(member),
      'advertise-client-urls': clientUrl(member),
      'listen-peer-urls': peerUrl(member),
      'initial-advertise-peer-urls': peerUrl(member),
      'initial-cluster': members.map(each => `n${each}=${peerUrl(each)}`).join(),
      'heartbeat-interval': 50,
      'election-timeout': 300,
    };
    const flags = Object.entries(settings).map(([name, value]) => `--${name}=${value}`);
    return spawn(program, flags, { stdio: 'ignore' });
  });
  const exits = children.map(child => once(child, 'exit'));
  try {
    await task();
  } finally {
    for (const child of children) child.kill('SIGKILL');
    await Promise.all(exits);
  }
}

async function call(member, method, key) {
  const body = JSON.stringify({ key: btoa(key), ...(method === 'put' && { value: btoa(key) }) });
  for (let attempt = 0; attempt < 100; attempt++) {
    const response = await fetch(`${clientUrl(member)}/v3/kv/${method}`, { method: 'POST', body }).catch(() => null);
    await response?.text();
    if (response?.ok) return;
    await sleep(100);
  }
  throw new Error(`etcd member ${member} does not respond`);
}
