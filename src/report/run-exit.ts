/**
 * The exit code of a recorded run. Where a case of a configuration expected another verdict than a pass, only the comparison tells
 * how it came out, so that is kept beside the verdict, in `cases.json`.
 */
import { z } from 'zod';
import { type ExitCode, exitCode } from '../base/errors.ts';
import { gravest } from '../gate/verdict.ts';
import type { RunDirectory } from '../run/run-directory.ts';
import { readJsonFile } from './many-runs/read-files.ts';
import { exitSchema, verdictSchema } from './run-report/stored.ts';

const casesSchema = z.array(
  z.object({
    name: z.string(),
    /** `fail (lost-write)` */
    expected: z.string(),
    exit: exitSchema,
  }),
);
type CaseResult = z.infer<typeof casesSchema>[number];

/** Several cases may judge the same run. Empty where nothing was expected but a pass. */
export function caseResults(directory: RunDirectory): readonly CaseResult[] {
  return readJsonFile(directory.cases, casesSchema).value ?? [];
}

export function exitOfRun(directory: RunDirectory): ExitCode {
  const cases = caseResults(directory);
  if (cases.length > 0) return gravest(cases.map(each => each.exit));
  return readJsonFile(directory.verdict, verdictSchema).value?.exit ?? exitCode.software;
}
