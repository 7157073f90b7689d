/**
 * Where the result of a call goes beside the terminal. None of the reporters can change the verdict: one that fails says so on
 * standard error.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { unknownName } from '../../base/by-name.ts';
import { conflict } from '../../base/errors.ts';
import { reasonOf } from '../../base/host-error.ts';
import { hide } from '../../base/secrets/secrets.ts';
import { type CallResult, type CallRun, published } from '../../report/call/call.ts';
import { githubAnnotations } from '../../report/call/github.ts';
import { junitXml } from '../../report/call/junit.ts';
import { callMarkdown } from '../../report/call/markdown.ts';
import { withRecord } from '../../report/call/record.ts';
import { singleFaults } from '../../config/nemesis/single-faults.ts';
import type { Journal } from '../../journal/schema.ts';
import { writeIndex } from '../../report/many-runs/many-runs.ts';
import { requireWritable, writeWhole } from '../../report/page/page.ts';
import { runDirectory } from '../../run/run-directory.ts';
import { writeAnnotations } from '../output.ts';

interface ReporterKind {
  readonly summary: string;
  /** The file that is written when none is named; null: standard output. */
  readonly usualFile: string | null;
  /** Whether it knows by itself where to write, and neither needs a file nor standard output. @default false */
  readonly hasOwnPlace?: true;
  readonly write: (call: CallResult, file: string | null, journals: readonly Journal[]) => void;
}

export const reporters: Readonly<Record<string, ReporterKind>> = {
  json: {
    summary: 'one result for the whole invocation (docs/result.schema.json)',
    usualFile: null,
    write: (call, file) => put(file, `${JSON.stringify(published(call), null, file === null ? 0 : 2)}\n`),
  },
  junit: {
    summary: 'JUnit XML, one test case per run',
    usualFile: 'junit.xml',
    write: (call, file) => put(file, junitXml(call)),
  },
  markdown: {
    summary: 'a summary for an issue or a pull request',
    usualFile: null,
    write: (call, file) => put(file, callMarkdown(call, summaryOf)),
  },
  html: {
    summary: 'an HTML index of the runs of this invocation',
    usualFile: 'ordeal.html',
    write: ({ audits }, file, journals) =>
      void writeIndex({ offers: singleFaults, audits, journals, isOneInvocation: true, path: file! }),
  },
  record: {
    summary: 'a Markdown table of how often each case had the expected verdict; preserves rows from other invocations',
    usualFile: 'record.md',
    write: (call, file) =>
      put(file, withRecord(file !== null && existsSync(file) ? readFileSync(file, 'utf8') : '', call)),
  },
  github: {
    summary: 'for GitHub Actions: one annotation per finding, and a job summary',
    usualFile: null,
    hasOwnPlace: true,
    write(call) {
      // The runner reads commands from standard error as well, where they are in nobody's way.
      writeAnnotations(githubAnnotations(call));
      const file = process.env['GITHUB_STEP_SUMMARY'];
      if (file) appendFileSync(file, hide(within(callMarkdown(call, summaryOf), mostSummaryBytes)));
    },
  },
};

/** GitHub refuses the whole summary of a step that is longer than 1 MiB. */
const mostSummaryBytes = 1_000_000;

export interface ChosenReporter {
  readonly name: string;
  readonly file: string | null;
}

/**
 * Reads `junit` and `junit=results.xml`, and finds out before the run whether the files can be written. Throws `UNKNOWN_REPORTER`,
 * `CONFLICTING_FLAGS`, `CANNOT_WRITE_REPORT`.
 */
export function chosenReporters(texts: readonly string[]): readonly ChosenReporter[] {
  const chosen = texts.map((text): ChosenReporter => {
    const [name = '', ...rest] = text.split('=');
    const kind = Object.hasOwn(reporters, name) ? reporters[name] : undefined;
    if (!kind) throw unknownName({ kind: 'reporter', name }, Object.keys(reporters));
    if (kind.hasOwnPlace && rest.length > 0) {
      throw conflict(
        `the reporter ${name} does not write a file`,
        `--reporter ${name}, and for a file --reporter markdown=FILE`,
      );
    }
    return { name, file: rest.join('=') || kind.usualFile };
  });
  const onOutput = chosen.filter(ownsOutput);
  for (const { file } of chosen) if (file !== null) requireWritable(file);
  if (onOutput.length <= 1) return chosen;
  throw conflict(
    `${onOutput.map(({ name }) => name).join(' and ')} cannot both write to standard output`,
    `name a file: --reporter ${onOutput[0]?.name}=FILE`,
  );
}

/** Whether standard output is its own, so that all other text goes to standard error. */
export function ownsOutput({ name, file }: ChosenReporter): boolean {
  return file === null && !reporters[name]?.hasOwnPlace;
}

export function reportCall(call: CallResult, chosen: readonly ChosenReporter[], journal: Journal): void {
  for (const { name, file } of chosen) {
    try {
      reporters[name]?.write(call, file, [journal]);
    } catch (error) {
      process.stderr.write(`the reporter ${name} failed (the verdict is unaffected): ${reasonOf(error)}\n`);
    }
  }
}

function put(file: string | null, text: string): void {
  if (file === null) process.stdout.write(text);
  else writeWhole(file, text);
}

function summaryOf({ directory }: CallRun): string | null {
  const summary = directory === null ? null : runDirectory(directory).summary;
  return summary !== null && existsSync(summary) ? readFileSync(summary, 'utf8') : null;
}

function within(text: string, bytes: number): string {
  if (Buffer.byteLength(text) <= bytes) return text;
  return `${Buffer.from(text).subarray(0, bytes).toString('utf8')}\n\n(truncated to the size that GitHub allows)\n`;
}
