/**
 * What one call of `ordeal run` came to, for programs: the JSON of `--json`, from which all other reporters are made. Its schema
 * is published in `docs/result.schema.json`.
 */
import { z } from 'zod';
import type { Scoped } from '../../outcome/scope.ts';
import type { SuiteRun } from '../../outcome/suite.ts';
import { labelOfExit, runVerdicts } from '../../outcome/verdict.ts';
import { auditReportSchema } from '../audit/schema.ts';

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
  audits: z.array(auditReportSchema).exactOptional().describe('from ordeal audit: one entry per audited system'),
});

/** With what the reporters need beyond the published fields. */
export type CallRun = z.infer<typeof run> &
  Pick<SuiteRun, 'group'> & { readonly cause?: string | undefined; readonly tested?: Scoped | undefined };
export type CallResult = Omit<z.infer<typeof callSchema>, 'runs'> & { readonly runs: readonly CallRun[] };

export function published(call: CallResult): z.infer<typeof callSchema> {
  return { ...call, runs: call.runs.map(({ group: _group, cause: _cause, tested: _tested, ...fields }) => fields) };
}

/** The runs, and one more entry if none of them explains the exit code, as after a signal between two runs. */
export function entriesOf({ runs, exit }: CallResult): readonly CallRun[] {
  if (exit === 0 || runs.some(each => !each.asExpected)) return runs;
  const choices = { name: 'ordeal run', system: 'ordeal', workload: '', nemesis: [], seed: '', expected: null };
  const result = { verdict: labelOfExit(exit), exit, asExpected: false, title: 'Not every planned run was executed' };
  return [...runs, { ...choices, ...result, reasons: [], seconds: 0, findings: [], directory: null }];
}
