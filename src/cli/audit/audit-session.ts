/**
 * From the flags of `ordeal audit` to its work. Every option is checked before anything starts.
 */
import { canonicalJson } from '../../base/canonical-json.ts';
import { strongClaims } from '../../base/claims.ts';
import { conflict, type ExitCode } from '../../base/errors.ts';
import { groupBy } from '../../base/group-by.ts';
import { withoutUndefined } from '../../base/json-object.ts';
import { freshSeed } from '../../config/plan/plan.ts';
import type { RunFile } from '../../config/run-file.ts';
import { expectsPass } from '../../verdict/policy.ts';
import { Audit } from '../../audit/audit.ts';
import { type Subject, subjectOf } from '../../audit/subject.ts';
import { survey } from '../../audit/survey/survey.ts';
import { listedWorkloads } from '../../audit/survey/guesses.ts';
import { checkShard, onlyShard } from '../../orchestrator/episodes/draw.ts';
import { requestIn } from '../run/options.ts';
import { readRequest } from '../run/read-request.ts';
import { regressionsOf } from '../run/regressions.ts';
import { type PlannedWork, type RunFlags, runWork } from '../run/run-session.ts';
import { casesOrOnlyRun, type ShownPlan } from '../run/work.ts';
import { auditWork } from './audit-work.ts';
import { baselinesFor } from './baselines.ts';
import type { PendingAudit } from './begin-audit.ts';

export interface AuditFlags extends Omit<RunFlags, 'workload' | 'claims'> {
  readonly workload?: readonly string[];
  readonly excludeWorkload?: readonly string[];
  readonly fault?: readonly string[];
  readonly claims?: 'declared' | 'strong';
  readonly baseline?: string;
}

const usualBudgetMs = 600_000;
const shownInDryRun = 20;

export async function auditSession(target: string | undefined, flags: AuditFlags): Promise<ExitCode> {
  const { workload: _workload, claims: _claims, bail: _bail, ...shared } = flags;
  const {
    given: _given,
    resumed: _resumed,
    out: _out,
    json: _json,
    quiet: _quiet,
    verbose: _verbose,
    ...resumable
  } = flags;
  return await runWork(() => planAudits(target, flags), { for: usualBudgetMs, ...shared, target, resumable });
}

export async function planAudits(target: string | undefined, flags: AuditFlags): Promise<PlannedWork> {
  const { shard = onlyShard } = flags;
  const [workload, ...moreWorkloads] = flags.workload ?? [];
  const claims = flags.claims === 'strong' ? strongClaims : undefined;
  const over = { ...requestIn({ ...flags, workload }), ...withoutUndefined({ claims }) };
  const file = await readRequest(target, { over, profile: flags.profile, names: flags.case ?? [] });
  checkShard(flags, file.request.seed);
  const seed = flags.resumed?.header.seed ?? file.request.seed ?? freshSeed();
  const subjects = await subjectsOf(file, { seed, areChosen: flags.case !== undefined });
  const baselines = baselinesFor(subjects, { ...flags, seed });
  const budgetMs = flags.for ?? usualBudgetMs;
  const share = { seed, shard, mostEpisodes: flags.episodes ?? Infinity, bails: Boolean(flags.bail), budgetMs };
  const pending = subjects.map((subject, at): PendingAudit => {
    const chosen = subject.request.workload === undefined ? [] : [subject.base.plan.workload, ...moreWorkloads];
    const namedWorkloads = [...new Set([...chosen, ...(flags.workload ? [] : listedWorkloads(subject.base))])];
    const only = { faults: flags.fault, workloads: flags.workload && chosen, excluded: flags.excludeWorkload };
    return {
      ...{ subject, baseline: baselines[at] ?? null, namedFaults: flags.fault ?? [], namedWorkloads },
      start: async host => new Audit(subject, await survey(subject, { ...only, ...host }), share),
    };
  });
  const plans = await Promise.all(
    pending.map(each => firstPlans(each, flags.dryRun ? (flags.episodes ?? shownInDryRun) : 1)),
  );
  const first =
    flags.regressions === undefined
      ? []
      : [await regressionsOf(flags.regressions, shard, file.quarantines, flags.resumed)];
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

async function firstPlans({ start }: PendingAudit, count: number): Promise<readonly ShownPlan[]> {
  const audit = await start({});
  const plans: ShownPlan[] = [];
  for (let next = await audit.next(); next && plans.length < count; next = await audit.next()) plans.push(next);
  return plans;
}
