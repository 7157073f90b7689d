/**
 * What an audit does with a finding, on a pool whose runs take no time.
 */
import { expect, test } from 'vitest';
import { type Claims, strongClaims } from '../../../src/base/claims.ts';
import { defaultPolicy } from '../../../src/outcome/policy.ts';
import type { Plan } from '../../../src/run/plan.ts';
import { crashOf } from '../../../src/outcome/problems.ts';
import { decideRun } from '../../../src/outcome/run.ts';
import { latestAudits } from '../../../src/report/audit/merge.ts';
import { Audit } from '../../../src/session/audit/audit.ts';
import type { ShrunkPlan } from '../../../src/session/audit/investigate.ts';
import { subjectOf } from '../../../src/session/audit/subject.ts';
import { survey } from '../../../src/session/audit/survey/survey.ts';
import type { CaseOutcome } from '../../../src/session/cases.ts';
import type { PooledCase } from '../../../src/session/pool/pool.ts';
import { scopeOf } from '../../../src/session/run-scope.ts';
import { Workplace } from '../../promises/ordeal.ts';
import { auditRecord } from '../../report/audit-records.ts';

interface Circumstances {
  readonly claims?: Claims;
  readonly mostEpisodes?: number;
  /** Ctrl-C at the first finding. */
  readonly isInterrupted?: boolean;
}

async function auditWith(
  fails: (plan: Plan) => boolean,
  { claims = strongClaims, mostEpisodes = 30, isInterrupted = false }: Circumstances = {},
) {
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
  const interrupt = new AbortController();
  const { signal } = interrupt;
  const shrunk: ShrunkPlan[] = [];
  await audit.run({
    ...{
      pool: { run },
      trials: { run },
      signal,
      timeIsUp: signal,
      leftMs: () => 900_000,
      elapsedMs: () => 0,
      mostEpisodes,
    },
    onOutcome: (_, news) => (isInterrupted && news.length > 0 ? interrupt.abort() : undefined),
    onShrunk: plan => shrunk.push(plan),
    onNotice: sentence => expect.unreachable(sentence),
  });
  return { audit, shrunk };
}

test('behaviour outside the claims does not end the search', async () => {
  const { audit } = await auditWith(() => true, {
    claims: { except: [{ guarantees: ['durability'], reason: 'a cache' }] },
  });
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

test('a signature that the first pass finds under several faults is shrunk once, and counts against each', async () => {
  const fails = ({ schedule }: Plan): boolean => schedule.some(({ kind }) => kind === 'kill' || kind === 'pause');
  const { audit, shrunk } = await auditWith(fails, { mostEpisodes: 12 });
  expect(shrunk).toHaveLength(1);
  const [report] = latestAudits([{ ...audit.record, out: 'out' }]);
  const violated = report?.cells.filter(({ state }) => state === 'violated').map(({ family }) => family);
  expect(violated).toEqual(expect.arrayContaining(['crash', 'pause']));
  expect(report?.findings.filter(({ shrinkCommand }) => shrinkCommand === undefined)).toHaveLength(1);
});

test('Ctrl-C in the first pass leaves a finding unshrunk, with the command that shrinks it', async () => {
  const { audit, shrunk } = await auditWith(plan => plan.schedule.length > 0, { isInterrupted: true });
  expect([audit.planner.stage, shrunk]).toEqual(['singles', []]);
  const [finding] = latestAudits([{ ...audit.record, out: 'out' }])[0]?.findings ?? [];
  expect(finding).toMatchObject({
    rate: null,
    plan: { isShrunk: false },
    shrinkCommand: `npx ordeal minimise out/runs/${finding?.run}`,
  });
});
