/**
 * From the flags of `ordeal audit` to its work. Every option is checked before anything starts.
 */
import { canonicalJson } from '../../base/canonical-json.ts';
import { strongClaims } from '../../base/claims.ts';
import { conflict, type ExitCode, OrdealError } from '../../base/errors.ts';
import { groupBy } from '../../base/group-by.ts';
import { withoutUndefined } from '../../base/json-object.ts';
import { wallTime } from '../../base/time.ts';
import { freshSeed } from '../../config/plan/plan.ts';
import type { RunFile } from '../../config/run-file.ts';
import { expectsPass } from '../../outcome/policy.ts';
import { baselineOf, latestAudits } from '../../report/audit/merge.ts';
import type { AuditRecord, AuditReport } from '../../report/audit/schema.ts';
import { readAudits } from '../../report/audit/stored.ts';
import { Audit } from '../../session/audit/audit.ts';
import { type Subject, subjectOf } from '../../session/audit/subject.ts';
import { survey } from '../../session/audit/survey/survey.ts';
import { onlyShard } from '../../session/episodes/draw.ts';
import { readRequest } from '../run/read-request.ts';
import { regressionsOf } from '../run/regressions.ts';
import { type PlannedWork, requestIn, type RunFlags, runWork } from '../run/run-session.ts';
import { casesOrOnlyRun, type ShownPlan } from '../run/work.ts';
import { auditWork, type PendingAudit } from './audit-work.ts';

export interface AuditFlags extends Omit<RunFlags, 'workload' | 'claims'> {
  readonly workload?: readonly string[];
  readonly fault?: readonly string[];
  readonly claims?: 'declared' | 'strong';
  readonly baseline?: string;
}

const usualBudgetMs = 600_000;
const shownInDryRun = 20;

export async function auditSession(target: string | undefined, flags: AuditFlags): Promise<ExitCode> {
  const { workload: _workload, claims: _claims, bail: _bail, ...shared } = flags;
  return await runWork(() => planAudits(target, flags), { for: usualBudgetMs, ...shared, target });
}

export async function planAudits(target: string | undefined, flags: AuditFlags): Promise<PlannedWork> {
  const {
    bin,
    set,
    bug,
    nodes,
    rate,
    concurrency,
    slower,
    timeout,
    consistency,
    convergeWithin,
    quarantine,
    shard = onlyShard,
  } = flags;
  const [workload, ...moreWorkloads] = flags.workload ?? [];
  const claims = flags.claims === 'strong' ? strongClaims : undefined;
  const choices = { bin, set, bug, nodes, rate, concurrency, slower, timeout, consistency, convergeWithin, quarantine };
  const over = requestIn(withoutUndefined({ ...choices, workload, claims, seed: flags.seed }));
  const file = await readRequest(target, { over, profile: flags.profile, names: flags.case ?? [] });
  if (flags.shard && file.request.seed === undefined)
    throw conflict('--shard requires --seed', 'give every shard the same seed: --seed "$CI_PIPELINE_ID"');
  if ((flags.episodes ?? Infinity) < shard.count)
    throw conflict(`${flags.episodes} episodes are too few for ${shard.count} shards`, 'increase --episodes');
  const { seed = freshSeed() } = file.request;
  const subjects = await subjectsOf(file, { seed, areChosen: flags.case !== undefined });
  const earlier = earlierAudits(flags, seed);
  const isOnePair = flags.baseline !== undefined && subjects.length === 1 && earlier.length === 1;
  const pending = subjects.map((subject): PendingAudit => {
    const before = earlier.find(({ name }) => isOnePair || name === subject.name);
    if (!before && flags.baseline !== undefined) process.stderr.write(`the baseline has no audit of ${subject.name}\n`);
    const only = { faults: flags.fault, workloads: flags.workload && [subject.base.plan.workload, ...moreWorkloads] };
    return {
      subject,
      async start(host) {
        const found = await survey(subject, { ...only, ...host });
        const record: AuditRecord = {
          ...{
            name: subject.name,
            seed,
            shard,
            startedAt: wallTime(),
            seconds: 0,
            episodes: 0,
            claims: subject.claims,
          },
          ...{ workloads: found.workloads, faults: found.faults, held: [], findings: [], inconclusive: [], notes: [] },
          baseline: before ? baselineOf(before) : null,
        };
        return new Audit(subject, found, record);
      },
    };
  });
  const plans = await Promise.all(
    pending.map(each => firstPlans(each, flags.dryRun ? (flags.episodes ?? shownInDryRun) : 1)),
  );
  const first =
    flags.regressions === undefined ? [] : [await regressionsOf(flags.regressions, shard, file.quarantines)];
  const main = { plans: plans.flat(), ...auditWork(pending, flags) };
  return { works: [...first, main], isSingle: false, seed, configuration: file.written };
}

/** Cases that differ only in their faults need one audit. Those that are expected to fail must be named with `--case`. */
async function subjectsOf(
  file: RunFile,
  { seed, areChosen }: { readonly seed: string; readonly areChosen: boolean },
): Promise<readonly Subject[]> {
  const all = casesOrOnlyRun(file);
  const cases = all.filter(({ expect }) => areChosen || expectsPass(expect));
  if (cases.length === 0) throw conflict('no case is expected to pass', 'choose the one to audit with --case');
  for (const { name } of all.filter(each => !cases.includes(each)))
    process.stderr.write(`skipping ${name}, which is not expected to pass\n`);
  const subjects = await Promise.all(cases.map(({ name, request }) => subjectOf(name, { ...request, seed })));
  const alike = groupBy(subjects, ({ base, request, tuning }) =>
    canonicalJson([base.plan, tuning, request.consistency ?? null, request.quarantine ?? null]),
  );
  return [...alike.values()].flatMap(same => {
    const nemesis = [...new Set(same.flatMap(({ request }) => request.nemesis ?? []))];
    return same.slice(0, 1).map(subject => ({ ...subject, request: { ...subject.request, nemesis } }));
  });
}

function earlierAudits({ baseline, out, shard }: AuditFlags, seed: string): readonly AuditReport[] {
  const records = readAudits([baseline ?? out], problem => process.stderr.write(`${problem}\n`));
  // Other shards of this audit may write to the same directory.
  if (baseline === undefined) return latestAudits(records.filter(record => !shard || record.seed !== seed));
  if (records.length > 0) return latestAudits(records);
  throw new OrdealError(`no audit found in ${baseline}`, {
    code: 'NO_RUNS',
    hint: 'give the output directory of an earlier audit, or its audit-*.json',
  });
}

async function firstPlans({ start }: PendingAudit, count: number): Promise<readonly ShownPlan[]> {
  const audit = await start({});
  const plans: ShownPlan[] = [];
  for (let next = await audit.draw(); next && plans.length < count; next = await audit.draw()) plans.push(next.each);
  return plans;
}
