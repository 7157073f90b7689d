import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { Spaces } from './spaces.ts';

test('a cluster that serves many runs does not keep their recordings in memory', async () => {
  const store = new Spaces();
  const runOnce = async () => {
    const crashTrial = {};
    const { isClean } = await store.attempt({ ...(await store.plan(['lin-kv'])), crashTrial }, { cluster: store.warm });
    expect(isClean).toBe(true);
    return new WeakRef(crashTrial);
  };
  const trials = [];
  for (let count = 0; count < 5; count++) trials.push(await runOnce());
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  expect(store.clusters).toEqual({ started: 1, open: 1 });
  // The first run has started the cluster, and the store knows the last.
  expect(trials.slice(1, -1).filter(trial => trial.deref())).toEqual([]);
});
