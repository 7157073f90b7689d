/**
 * What an audit does with a finding, on a pool whose runs take no time.
 */
import { expect, test } from 'vitest';
import { type Claims, strongClaims } from '../../../src/base/claims.ts';
import { defaultPolicy } from '../../../src/outcome/policy.ts';
import type { Plan } from '../../../src/run/plan.ts';
import { crashOf } from '../../../src/outcome/problems.ts';
import { decideRun } from '../../../src/outcome/run.ts';
import { Audit } from '../../../src/session/audit/audit.ts';
import type { ShrunkPlan } from '../../../src/session/audit/investigate.ts';
import { subjectOf } from '../../../src/session/audit/subject.ts';
import { survey } from '../../../src/session/audit/survey/survey.ts';
import type { CaseOutcome } from '../../../src/session/cases.ts';
import type { PooledCase } from '../../../src/session/pool/pool.ts';
import { scopeOf } from '../../../src/session/run-scope.ts';
import { Workplace } from '../../promises/ordeal.ts';
import { auditRecord } from '../../report/audit-records.ts';

async function auditWith(fails: (plan: Plan) => boolean, claims: Claims = strongClaims) {
  using place = new Workplace();
  const run = async ({ name, planned }: PooledCase): Promise<CaseOutcome> => {
    const { plan } = planned;
    const scope = scopeOf(planned, plan.schedule.map(({ kind }) => ({ fault: { kind, tookEffect: true } })) as never);
    const problems = fails(plan) ? [{ ...crashOf('', plan), id: 'lost-write' }] : [];
    const record = { end: 'complete' as const, problems, scope };
    const judgement = { operationCount: 1, results: [], diagnosis: { findings: [] } };
    const finished = { ...planned, record, judgement, facts: { crashed: null } } as never;
    return {
      ...decideRun(record, { ...defaultPolicy, claims }),
      name,
      plan,
      expect: null,
      seconds: 0,
      run: finished,
      directory: place.out,
      error: null,
    };
  };
  const subject = await subjectOf('', { seed: '1', claims });
  const found = await survey(subject, { workloads: ['lin-kv'] });
  const audit = new Audit(
    subject,
    found,
    auditRecord({ faults: found.faults, claims: subject.claims, held: [], episodes: 0 }),
  );
  const { signal } = new AbortController();
  const shrunk: ShrunkPlan[] = [];
  await audit.run({
    ...{
      pool: { run },
      trials: { run },
      signal,
      timeIsUp: signal,
      leftMs: () => 900_000,
      elapsedMs: () => 0,
      mostEpisodes: 30,
    },
    onOutcome: () => undefined,
    onShrunk: plan => shrunk.push(plan),
    onNotice: sentence => expect.unreachable(sentence),
  });
  return { audit, shrunk };
}

test('behaviour outside the claims does not end the search', async () => {
  const { audit } = await auditWith(() => true, { except: [{ guarantees: ['durability'], reason: 'a cache' }] });
  expect(audit.record).toMatchObject({ episodes: 30, findings: [{ status: 'observed' }] });
});

test('a finding is shrunk, gets a rate, and is not hunted again', async () => {
  const { audit, shrunk } = await auditWith(plan => plan.schedule.some(({ kind }) => kind === 'kill'));
  expect(shrunk).toMatchObject([{ schedule: [{ kind: 'kill' }] }]);
  expect(audit.record).toMatchObject({
    episodes: 30,
    findings: [{ episodes: 1, families: ['crash'], rate: { failed: 6, runs: 6 } }],
  });
  expect(audit.record.held.filter(({ family }) => family === 'pause').map(({ guarantee }) => guarantee)).toEqual([
    'durability',
    'consistency',
    'integrity',
  ]);
});
