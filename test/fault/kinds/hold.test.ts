import { expect, test } from 'vitest';
import { familyOf } from '../../../src/fault/family.ts';
import { hold } from '../../../src/fault/kinds/hold.ts';
import { planRun } from '../../../src/index.ts';
import { FakeClock } from '../../fake-clock.ts';
import { everything, prepare } from '../prepare.ts';

async function inject(parameters, seed = 1) {
  const [cluster, clock] = [everything(), new FakeClock()];
  const { pid } = await cluster.processes.inspect('n2');
  const fault = prepare({ cluster, clock, kind: 'hold', parameters, seed });
  const injecting = (async () => {
    await fault.begin();
    const effect = await fault.effect();
    await fault.end();
    return effect;
  })();
  injecting.catch(() => undefined);
  await clock.until(30_000);
  const effect = await injecting;
  const after = await cluster.processes.inspect('n2');
  expect(after.status).toBe('running');
  expect((await cluster.functions.held('n2')).thread).toBeNull();
  return { ...effect, forgets: fault.forgets, wasRestarted: after.pid !== pid };
}

test('a plain hold names its function, and excuses no loss', async () => {
  expect(await inject({})).toMatchObject({
    tookEffect: true,
    description: 'n2 at main.(*Log).serve',
    forgets: 'nothing',
    wasRestarted: false,
  });
});

test.each([{ kill: true }, { phase: 'recovery' }])(
  'with %j it restarts the node, and counts as a crash',
  async given => {
    expect(await inject(given)).toMatchObject({ tookEffect: true, forgets: 'memory', wasRestarted: true });
    expect(familyOf(hold, given)).toBe('crash');
  },
);

test.each([1, 2, 3, 4])(
  'in recovery it chooses what only a start calls, and a replay chooses the same: seed %i',
  async seed => {
    const { parameters } = await inject({ phase: 'recovery' }, seed);
    expect(parameters.function).toBe('main.replay');
    expect((await inject(parameters, seed + 100)).parameters).toEqual(parameters);
  },
);

test('a function that is not called is no effect', async () => {
  expect(await inject({ function: '*.unu?ed' })).toMatchObject({
    tookEffect: false,
    wasRestarted: false,
    parameters: { function: 'main.unused', watch: false },
  });
});

test.each([{ kill: true }, { phase: 'recovery' }])(
  'with %j and no call, it counts as the kill that it was',
  async given => {
    const effect = await inject({ ...given, function: 'main.unused' });
    expect(effect).toMatchObject({ tookEffect: true, actedAs: 'kill', wasRestarted: true });
  },
);

test('an unknown function is rejected', async () => {
  await expect(inject({ function: 'nowhere' })).rejects.toThrow('no function');
});

test('a run injects it only when it is named', async () => {
  for (const name of ['all', 'crash']) {
    const { plan } = await planRun({ system: 'etcd', nemesis: [name], timeLimit: '10m' });
    expect(plan.schedule.map(({ kind }) => kind)).not.toContain('hold');
  }
});
