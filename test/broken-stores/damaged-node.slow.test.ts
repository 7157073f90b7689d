/** Whole runs in which n1 has damaged files. Only its own silence is excused. */
import { describe, expect, test } from 'vitest';
import { workloads } from '../../src/workloads/catalogue.ts';
import { runStore } from './run-store.ts';
import { brokenStores, except, type Store, unavailable } from './stores.ts';

const refusing = (...nodes: string[]) =>
  except(({ node, hit }) => (hit && nodes.includes(node) ? unavailable : undefined));

test.each(workloads.filter(({ checkers }) => !checkers.includes('restore')).map(({ name }) => name))(
  '%s passes without the damaged node',
  async workload => {
    expect(await runStore(refusing('n1'), { workload, damaged: 'exits' })).toMatchObject({ verdict: 'pass' });
  },
);

const losesEverywhere: Store = reference => {
  const respond = brokenStores['forgets once'](reference);
  return request => (request.hit && request.node === 'n1' ? unavailable : respond(request));
};

const returnsLateAndEmpty = except(({ node, hit, nowMs, invocation }, { create }) => {
  if (!hit || node !== 'n1') return undefined;
  return nowMs < 1_450 ? unavailable : create()(invocation);
});

describe.each(['g-set', 'lin-kv'])('%s', workload => {
  test.each([
    ['the damaged node hangs', 'pass', 'runs', except(({ node, hit }) => (hit && node === 'n1' ? null : undefined))],
    [
      'it stops during the probe',
      'pass',
      'runs',
      except(({ node, phase }) => (phase === 'liveness' && node === 'n1' ? null : undefined)),
    ],
    ['it returns late and empty', 'fail', 'runs', returnsLateAndEmpty],
    ['another node is silent too', 'fail', 'exits', refusing('n1', 'n2')],
    ['another node is silent instead', 'fail', 'runs', refusing('n2')],
    ['the others lose writes', 'fail', 'exits', losesEverywhere],
    ['the others stop accepting writes', 'fail', 'exits', brokenStores['turns read-only']],
  ] as const)('when %s: %s', async (_, verdict, damaged, store) => {
    expect(await runStore(store, { workload, damaged })).toMatchObject({ verdict });
  });
});
