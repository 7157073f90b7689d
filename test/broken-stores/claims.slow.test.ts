/** An exception in the claims excuses what follows its fault, and nothing before it, with the checkers of every workload. */
import { describe, expect, test } from 'vitest';
import { guaranteeNames } from '../../src/base/claims.ts';
import { workloads } from '../../src/workloads/catalogue.ts';
import { runStore } from './run-store.ts';
import { brokenStores, except, type Store } from './stores.ts';

const claims = { except: [{ guarantees: guaranteeNames, under: ['pause', 'backup', 'restore'], reason: 'none' }] };
const late = { claims, timeLimit: '2s', faultsMs: [[1_700, 1_800]] } as const;

describe.each(workloads.filter(({ checkers }) => !checkers.includes('restore')))('$name', ({ name: workload }) => {
  test('a violation before the fault fails the run', async () => {
    let isEarly = workload === 'unique-ids';
    // Any unused identifier is correct, so only forgetting breaks that store. In some workloads, only a final read can be forged.
    const store: Store = reference => {
      let nowMs = 0;
      const forge: typeof reference.forge = (value, invocation) => {
        const forged = reference.forge(value, invocation);
        isEarly ||= forged !== undefined && nowMs < 1_700;
        return forged;
      };
      const respond = brokenStores[workload === 'unique-ids' ? 'forgets once' : 'invents']({ ...reference, forge });
      return request => respond({ ...request, hit: (nowMs = request.nowMs) > 400 });
    };
    const { verdict } = await runStore(store, { workload, ...late });
    expect(verdict).toBe(isEarly ? 'fail' : 'pass');
  });

  test('a loss at the fault is not dated before it', async () => {
    const { verdict, record } = await runStore(brokenStores['forgets once'], { workload, claims });
    expect(record.problems.filter(problem => 'faultsBefore' in problem)).toEqual([]);
    expect(verdict).not.toBe('fail');
  });
});

test.each(['g-set', 'g-counter', 'broadcast', 'append'])(
  '%s: writes that were long overdue at the fault fail the run',
  async workload => {
    const drops = except(({ writes, nowMs }) => (writes && nowMs < 1_000 ? { type: 'ok' } : undefined));
    expect((await runStore(drops, { workload, ...late })).verdict).toBe('fail');
  },
);
