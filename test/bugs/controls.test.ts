import { expect, test } from 'vitest';
import { planRun } from '../../src/config/plan/plan-run.ts';
import { bugControl } from '../../src/orchestrator/bugs/controls.ts';
import { kindsIn } from '../../src/orchestrator/bugs/faults.ts';

test.each([
  [200, 'pass', 'pass'],
  [200, 'fail', 'fail'],
  [200, 'vacuous', 'vacuous'],
  [1, 'pass', 'unknown'],
])(
  'with a known crash after %i operations and a %s before it, the control without kill is %s',
  async (crashAt, before, got) => {
    const planned = await planRun({ nemesis: ['pause'], timeLimit: '10s', rate: 100, seed: '1' });
    const savedBugs = [{ name: 'loss', causes: [{ trigger: ['kill'] }] }];
    const waived = [{ isSurvived: true, bug: { name: 'crash' } }, { bug: { name: 'loss' } }];
    const attempt = async ({ plan }) => {
      expect(kindsIn(plan)).toEqual(['pause']);
      const result =
        (plan.rate * plan.timeLimitMs) / 1000 >= crashAt ? { got: 'pass', waived } : { got: before, waived: [] };
      return [{ ...result, plan, blocking: [], verdict: {} }];
    };
    const control = bugControl({ ...planned, savedBugs }, { attempt });
    expect(await control({ without: ['kill'] }, { faults: [] })).toMatchObject({ got });
  },
);
