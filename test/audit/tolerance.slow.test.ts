/** What a built-in store tolerates limits the choices of an audit, but not those of a user. */
import { expect, test } from 'vitest';
import { selectFaults } from '../../src/audit/fault-selection.ts';
import { planFor, subjectOf } from '../../src/audit/subject.ts';
import { survey } from '../../src/audit/survey/survey.ts';
import { exceptionFor } from '../../src/verdict/claims.ts';
import { makePlan } from '../../src/config/plan/plan.ts';
import { limitsDataLoss } from '../../src/run/mix/shared-faults.ts';

test.each(['redis-cluster', 'memcached-ring', 'cassandra', 'kafka'])('a run of %s wipes as it is told', system => {
  const plan = makePlan({ system, nodes: 5, nemesis: ['wipe-one'] });
  expect(plan.schedule.map(({ kind }) => kind)).toContain('wipe');
  expect([limitsDataLoss(plan), plan.hitsOneLeader]).toEqual([false, undefined]);
});

test('an audit of five nodes with three copies stays within their tolerance', async () => {
  const subject = await subjectOf('', { system: 'cassandra', nodes: 5 });
  const { plan } = await planFor(subject, subject.base.plan.workload);
  expect([limitsDataLoss(plan), plan.tolerates, plan.hitsOneLeader]).toEqual([true, 1, true]);
});

test.each([
  ['all', false],
  ['wipe', true],
  ['data-loss', true],
])('an audit of a store without replicas with --fault %s wipes: %s', async (name, isWiped) => {
  const subject = await subjectOf('', { system: 'redis-cluster' });
  const { space } = await survey(subject, await selectFaults(subject, [name]));
  const faults = space.moves.filter(({ kind }) => kind === 'wipe');
  expect(faults.length > 0).toBe(isWiped);
  const { plan } = await planFor(subject, subject.base.plan.workload);
  expect(limitsDataLoss(plan)).toBe(false);
  for (const guarantee of ['durability', 'consistency', 'recovery'] as const)
    expect(exceptionFor(subject.claims, guarantee, { workload: plan.workload, faults })?.under).toEqual(
      isWiped ? ['data-loss'] : undefined,
    );
});
