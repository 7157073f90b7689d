/**
 * The API server that `.ci/kubernetes` starts.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';

assert.equal(process.env.KUBECONFIG, '/run/kubeconfig', 'run these tests with .ci/kubernetes');

export async function api(method, path, body) {
  const response = await fetch(`http://127.0.0.1:8001${path}`, {
    method,
    headers: { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' },
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  assert.ok(response.ok, `${method} ${path}: ${text}`);
  return JSON.parse(text);
}

/** Resolves with the first truthy result. */
export async function until(what, probe, withinMs = 300_000) {
  const deadline = Date.now() + withinMs;
  for (;;) {
    const result = await probe();
    if (result) return result;
    assert.ok(Date.now() < deadline, `timed out waiting for ${what}`);
    await sleep(250);
  }
}

export const root = join(import.meta.dirname, '../..');
export const image = name => `test.invalid/${name}:1`;

/** Returns kubectl for it. */
export async function createNamespace(name) {
  await api('POST', '/api/v1/namespaces', { metadata: { name } });
  return (...words) => execa('kubectl', ['--namespace', name, ...words]);
}

/** Provides the volume that a claim will get. */
export function createVolume({ namespace, claim, path, node }) {
  const onNode = [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] }];
  return api('POST', '/api/v1/persistentvolumes', {
    metadata: { name: `${namespace}-${claim}` },
    spec: {
      accessModes: ['ReadWriteOnce', 'ReadWriteMany'],
      capacity: { storage: '20Gi' },
      claimRef: { namespace, name: claim },
      hostPath: { path, type: 'DirectoryOrCreate' },
      ...(node && { nodeAffinity: { required: { nodeSelectorTerms: onNode } } }),
    },
  });
}

/** Sends SIGKILL without Kubernetes knowing. */
export async function crash({ spec, status }) {
  const socket = `/run/containerd-${spec.nodeName.at(-1)}.sock`;
  const id = status.containerStatuses[0].containerID.split('//')[1];
  await execa('ctr', ['-a', socket, '-n', 'k8s.io', 'tasks', 'kill', '--signal', 'KILL', id]);
}
