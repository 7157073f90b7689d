/**
 * What one call of `ordeal run` came to, for programs: the JSON of `--json`, from which all other reporters are made. Its schema
 * is published in `docs/result.schema.json`.
 */
import { z } from 'zod';
import { exitCode } from '../../base/errors.ts';
import { ordealVersion } from '../../base/package-files.ts';
import { hideInOwnWords } from '../../base/secrets/secrets.ts';
import { roles } from '../../outcome/journal/execution.ts';
import type { Decision } from '../../outcome/run.ts';
import { type Scoped, scopeInWords } from '../../outcome/scope.ts';
import { decideSuite, type SuiteEnding, type SuiteRun } from '../../outcome/suite.ts';
import { labelOfExit, runVerdicts } from '../../outcome/verdict.ts';
import { auditReportSchema } from '../audit/schema.ts';
import { untestedClaims } from '../audit/untested-claims.ts';

const finding = z.strictObject({
  signature: z.string().describe('identifies the finding across seeds, such as lost-write:lin-kv'),
  title: z.string(),
  cases: z.int().positive().describe('number of occurrences, counted once per key'),
  sentences: z.array(z.string()).describe('a human-readable description of the clearest occurrence'),
  claimed: z
    .literal(false)
    .exactOptional()
    .describe('the system does not claim this guarantee, so the finding does not fail the run'),
  quarantinedUntil: z
    .string()
    .exactOptional()
    .describe('the finding is quarantined and does not fail the run until this date'),
});

const run = z.strictObject({
  name: z.string().describe('the case name, or the system and workload'),
  system: z.string().describe('the system and its settings'),
  workload: z.string(),
  nemesis: z.array(z.string()),
  seed: z.string(),
  verdict: z.enum([...runVerdicts, 'not run', 'interrupted']),
  title: z.string(),
  reasons: z.array(z.string()),
  scope: z.array(z.string()).exactOptional().describe('for a pass: what was tested, and what was not'),
  expected: z.string().nullable().describe('the expected result; null if none was declared'),
  asExpected: z.boolean(),
  exit: z.int().describe('0 if the run had the expected result'),
  seconds: z.number(),
  warnings: z.array(z.string()).exactOptional().describe('gaps in the client description, which can hide bugs'),
  findings: z.array(finding).describe('most severe first'),
  directory: z
    .string()
    .nullable()
    .describe(
      'contains report.html, verdict.json, plan.json and the history, or the logs of nodes that did not start; null if the run never started',
    ),
});

export const callSchema = z.strictObject({
  version: z.literal(1),
  ordeal: z.string().describe('the version of ordeal'),
  startedAt: z.iso.datetime(),
  seconds: z.number(),
  exit: z.int().describe('the exit code of the invocation'),
  runs: z.array(run),
  scope: z
    .array(z.string())
    .exactOptional()
    .describe('for a pass: what all runs together tested, and what they did not'),
  problems: z
    .array(z.strictObject({ name: z.string(), title: z.string(), reason: z.string(), exit: z.int() }))
    .exactOptional()
    .describe('what prevents a pass although no single run shows it, such as a fault that never took effect'),
  uncounted: z
    .array(
      run.pick({ name: true, workload: true, verdict: true, title: true, directory: true }).extend({
        role: z.enum(roles),
        reason: z.string().describe('why it does not count'),
      }),
    )
    .exactOptional()
    .describe('probes, shrinking runs and replaced attempts that did not pass, and do not count'),
  audits: z.array(auditReportSchema).exactOptional().describe('from ordeal audit: one entry per audited system'),
});

/** With what the reporters need beyond the published fields. */
export type CallRun = z.infer<typeof run> &
  Pick<SuiteRun, 'group'> & { readonly cause?: string | undefined; readonly tested?: Scoped | undefined };
export type CallResult = Omit<z.infer<typeof callSchema>, 'runs'> & { readonly runs: readonly CallRun[] };

export function published(call: CallResult): z.infer<typeof callSchema> {
  return { ...call, runs: call.runs.map(({ group: _group, cause: _cause, tested: _tested, ...fields }) => fields) };
}

/** The runs and the problems, and one more entry if none of them explains the exit code, as after a signal between two runs. */
export function entriesOf({ runs, exit: total, problems = [] }: CallResult): readonly CallRun[] {
  const isExplained = total === 0 || problems.length > 0 || runs.some(each => !each.asExpected);
  const others = isExplained
    ? problems
    : [{ name: 'ordeal run', title: 'Not every planned run was executed', reason: '', exit: total }];
  const none = { system: 'ordeal', workload: '', nemesis: [], seed: '', expected: null, seconds: 0, findings: [] };
  return [
    ...runs,
    ...others.map(({ reason, ...problem }) => ({
      ...{ ...none, ...problem, verdict: labelOfExit(problem.exit), asExpected: false, directory: null },
      reasons: reason === '' ? [] : [reason],
    })),
  ];
}

/** A run that does not count is listed as expected. */
export function callResult(
  runs: readonly CallRun[],
  {
    startedAt,
    seconds,
    audits,
    uncounted,
    ...ending
  }: Pick<CallResult, 'startedAt' | 'seconds' | 'audits' | 'uncounted'> & SuiteEnding,
): CallResult {
  const { exit, counted } = decideSuite(runs, ending);
  const counts = new Set(counted);
  const listed = runs.map(each => (counts.has(each) ? each : { ...each, asExpected: true, exit: exitCode.pass }));
  const scope =
    exit === exitCode.pass
      ? [
          ...scopeInWords(
            counted.flatMap(({ tested }) => tested ?? []),
            { isAudit: Boolean(audits?.length) },
          ),
          ...untestedClaims(audits ?? []),
        ]
      : [];
  const optional = {
    ...(scope.length > 0 && { scope: [...scope] }),
    ...(audits && { audits }),
    ...(uncounted && { uncounted }),
    ...(ending.problems?.length && { problems: [...ending.problems] }),
  };
  return hideInOwnWords({ version: 1, ordeal: ordealVersion(), startedAt, seconds, exit, runs: listed, ...optional });
}

type Result = Pick<CallRun, 'verdict' | 'title' | 'reasons' | 'cause' | 'asExpected' | 'exit'>;

export function resultOf({ got, verdict: { title, reasons, cause }, asExpected, exit }: Decision): Result {
  return { verdict: got, title, reasons: [...reasons], cause, asExpected, exit };
}
