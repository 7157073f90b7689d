/** The history of nights on disk. A file that cannot be read is reported, and never replaced. */
import { existsSync, mkdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { formatVersion } from '../../base/format-version.ts';
import { reasonOf } from '../../base/host-error.ts';
import { shownPath } from '../../base/shown-path.ts';
import { writeJson } from '../../run/run-directory.ts';
import { readJsonFile } from '../directories/read-files.ts';
import type { Journal } from '../schema.ts';
import { type Nights, nightsSchema } from './schema.ts';

export const usualNightsFile = 'nights.json';
const mostJobs = 500;

export interface NightsPlace {
  readonly nightsFile?: string | undefined;
  /** Whether the user named it, and so expects earlier nights. */
  readonly isNamed?: boolean;
}

/** The file that the last of these invocations used. An audit always has one. */
export function nightsOf(journals: readonly Journal[]): NightsPlace {
  const last = journals.findLast(({ header }) => header.nights !== undefined || header.command === 'audit');
  const named = last?.header.nights;
  return last ? { nightsFile: resolve(last.out, named ?? usualNightsFile), isNamed: named !== undefined } : {};
}

export function readNights(file: string | undefined): { readonly nights: Nights; readonly problem?: string } {
  const nights: Nights = { jobs: [], bugs: [] };
  if (file === undefined || !existsSync(file)) return { nights };
  const { value, problem } = readJsonFile(shownPath(file), nightsSchema);
  if (value) return { nights: value };
  return { nights, problem: `the history of nights is neither used nor updated; restore or delete it: ${problem}` };
}

/** Returns why it was not saved. That changes no verdict. */
export function saveNights(file: string, nights: Nights): string | undefined {
  const { problem } = readNights(file);
  if (problem !== undefined) return problem;
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeJson(file, { version: formatVersion, ...withOnlyJobs(nights, nights.jobs.slice(-mostJobs)) }, 0);
    return undefined;
  } catch (error) {
    return `the history of nights could not be saved in ${shownPath(file)}: ${reasonOf(error)}`;
  }
}

/** A copy. It lacks the bugs of which these jobs know nothing. */
export function withOnlyJobs(nights: Nights, jobs: Nights['jobs']): Nights {
  const ids = new Set(jobs.map(({ id }) => id));
  const bugs = nights.bugs.flatMap(bug => {
    const results = Object.entries(bug.results).filter(([id]) => ids.has(id));
    return results.some(([, { seen }]) => seen > 0 || bug.file) ? { ...bug, results: Object.fromEntries(results) } : [];
  });
  return { jobs: [...jobs], bugs };
}
