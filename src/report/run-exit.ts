/**
 * The exit code of a recorded run. The verdict alone does not tell it: a case may have expected a failure, and a run may have been
 * tried again. So the call keeps what it knows beside the verdict, in `cases.json`.
 */
import { existsSync } from 'node:fs';
import { z } from 'zod';
import { type ExitCode, exitCode } from '../base/errors.ts';
import { runVerdicts } from '../gate/run-verdict.ts';
import { gravest } from '../gate/verdict.ts';
import type { RunDirectory } from '../run/run-directory.ts';
import { readJsonFile } from './many-runs/read-files.ts';
import { exitSchema, planSchema, verdictSchema } from './run-report/stored.ts';

const casesSchema = z
  .array(
    z.object({
      name: z.string(),
      /** `fail (lost-write)` */
      expected: z.string(),
      verdict: z.enum(runVerdicts).optional(),
      exit: exitSchema,
      /** `short`: an episode or a run of a regression plan, which may test nothing by chance. `retried`: a later run counts instead. */
      kind: z.enum(['short', 'retried']).optional(),
    }),
  )
  .min(1);
export type CaseResult = z.infer<typeof casesSchema>[number];

/** Null unless `cases.json` is there and cannot be read. */
export function damageOfCases({ cases }: RunDirectory): string | null {
  return existsSync(cases) ? readJsonFile(cases, casesSchema).problem : null;
}

/** Several cases may judge the same run. Empty for a single run without cases. */
export function caseResults(directory: RunDirectory): readonly CaseResult[] {
  return readJsonFile(directory.cases, casesSchema).value ?? [];
}

/** The cases of a configuration that did not come out as expected. */
export function surprisesIn(cases: readonly CaseResult[]): readonly (CaseResult & { readonly sentence: string })[] {
  return cases
    .filter(({ exit, kind }) => exit !== exitCode.pass && exit !== exitCode.interrupted && kind === undefined)
    .map(each => ({
      ...each,
      sentence: `case ${each.name}: ${each.verdict ?? 'another verdict'}, expected ${each.expected}`,
    }));
}

export function exitOfRun(directory: RunDirectory): ExitCode {
  const cases = caseResults(directory).filter(({ kind }) => kind !== 'retried');
  const [plan, verdict] = [readJsonFile(directory.plan, planSchema), readJsonFile(directory.verdict, verdictSchema)];
  const exits = cases.length > 0 || !verdict.value ? cases.map(each => each.exit) : [verdict.value.exit];
  if (!existsSync(directory.plan) || !existsSync(directory.verdict)) return gravest([exitCode.software, ...exits]);
  const damage = plan.problem ?? verdict.problem ?? damageOfCases(directory);
  return gravest(damage === null ? exits : [exitCode.usage, ...exits]);
}
