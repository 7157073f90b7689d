/**
 * Makes the page of many runs: reads each run, puts them into nights and combinations, and lists each defect once.
 */
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { ordealVersion } from '../../base/package-files.ts';
import { wallTime } from '../../base/time.ts';
import { scopeInWords } from '../../outcome/scope.ts';
import { decideSuite, type SuiteProblem } from '../../outcome/suite.ts';
import { labelOfExit } from '../../outcome/verdict.ts';
import type { FaultOffers } from '../../run/fault-offers.ts';
import type { RunDirectory } from '../../run/run-directory.ts';
import { untestedClaims } from '../audit/untested-claims.ts';
import { mergeWithJournals } from '../journal/merged-runs.ts';
import type { Journal } from '../journal/schema.ts';
import { encodeIndex } from '../page/encode.ts';
import { pageHtml, writeWhole } from '../page/page.ts';
import { lastNightRuns } from './cells.ts';
import { type Combination, type IndexData, type IndexRun, undated } from './data.ts';
import { findingsOf } from './findings.ts';
import { testedBySystem } from './gaps.ts';
import { indexMarkdown } from './markdown.ts';
import { nightOf } from './night.ts';
import { type ReadRun, readRunForIndex } from './read-run.ts';
import { shardNotes } from './shards.ts';
import { hourMs } from './show.ts';
import { headline } from './words.ts';

export interface IndexSource {
  readonly runs: readonly RunDirectory[];
  /** Files in which shards have recorded their beginning and their end. @default none */
  readonly shardRecords?: readonly string[];
  /** Those of the invocations that made the runs. @default each directory counts by itself */
  readonly journals?: readonly Journal[];
  /** In addition to those that the journals show. */
  readonly problems?: readonly SuiteProblem[];
  /** Whether the page shows one invocation instead of nights. @default false */
  readonly isOneInvocation?: boolean;
  /** Which faults the systems could have had. @default none, and then nothing is said about what was never tested */
  readonly offers?: FaultOffers;
  /** The exit code of the command that made these runs. @default that of last night's runs */
  readonly exit?: number;
  /** Whether the verdict covers the runs of every night, as `report --exit-code` does. @default false */
  readonly decidesAll?: boolean;
  readonly audits?: IndexData['audits'];
  /** Where the index will be written. Links to the reports are relative to it. */
  readonly path: string;
}

/** Returns the content of the page that it wrote. Errors: `CANNOT_WRITE_REPORT`. */
export function writeIndex(source: IndexSource): IndexData {
  const data = makeIndex(source);
  writeWhole(source.path, indexHtml(data));
  return data;
}

export function indexHtml(data: IndexData): string {
  const title = `${data.verdict}: ${headline(data)}`;
  return pageHtml({ viewer: 'index', title, payload: encodeIndex(data), text: data.markdown });
}

export function makeIndex({ runs, ...source }: IndexSource): IndexData {
  return indexOfRuns({ ...source, read: runs.map(readRunForIndex), madeAt: wallTime() });
}

interface ReadSource extends Omit<IndexSource, 'runs'>, Pick<IndexData, 'madeAt'> {
  readonly read: readonly ReadRun[];
}

export function indexOfRuns(source: ReadSource): IndexData {
  const { path, madeAt, shardRecords = [], offers, exit, audits = [], journals = [], isOneInvocation = false } = source;
  const decidesAll = source.decidesAll || isOneInvocation;
  const merged = mergeWithJournals(source.read, { journals, isOneInvocation });
  const ordered = withWholeInvocations(merged.runs.toSorted(byTime));
  const nights = [...new Set(ordered.map(nightName))].toSorted((left, right) =>
    left === undated ? -1 : right === undated ? 1 : left < right ? -1 : 1,
  );
  const combinations = new Map(
    ordered.map(({ about }) => [nameOf(about), about] as const).toSorted(([left], [right]) => (left < right ? -1 : 1)),
  );
  const names = [...combinations.keys()];
  const placed = ordered.map(run => ({
    run,
    night: nights.indexOf(nightName(run)),
    combination: names.indexOf(nameOf(run.about)),
  }));
  const findings = findingsOf(placed, nights.length);
  const night = nights.findLast(name => name !== undated) ?? '';
  const data: Omit<IndexData, 'markdown' | 'verdict'> = {
    ordeal: ordealVersion(),
    madeAt,
    nights,
    combinations: [...combinations.values()],
    runs: placed.map(({ run, ...place }, at): IndexRun => {
      const {
        about: _,
        findings: __,
        decidedCheckers: ___,
        reach: ____,
        timeLimitMs: _____,
        tested: _tested,
        alongside: _alongside,
        nightAt: _nightAt,
        hasReport,
        ...rest
      } = run;
      const report = hasReport ? addressFrom(path, join(run.path, 'report.html')) : null;
      const found = [...findings.keys()].filter(finding => findings[finding]?.runs.includes(at));
      const group = run.group && { group: `${place.night} ${place.combination} ${run.group}` };
      return { ...rest, ...place, ...group, report, findings: found };
    }),
    findings,
    ...(isOneInvocation && { isOneInvocation }),
    problems: [
      ...merged.problems.filter(({ at }) => decidesAll || (nightOf(at) ?? '') >= night),
      ...(source.problems ?? []),
    ],
    tested: offers ? testedBySystem(ordered, offers) : [],
    ...shardNotes(shardRecords, {
      names: new Set(ordered.map(run => basename(run.path))),
      since: decidesAll ? null : { night, seeds: ordered.flatMap(run => (nightName(run) === night ? [run.seed] : [])) },
    }),
  };
  const suite = decideSuite(decidesAll ? data.runs : lastNightRuns(data), {
    problems: data.problems ?? [],
    isIncomplete: data.missingShards.length > 0,
  });
  const verdict = labelOfExit(exit ?? suite.exit);
  const tested = ordered.flatMap(run =>
    verdict === 'pass' && nightName(run) === night ? [run.tested ?? [], run.alongside ?? []].flat() : [],
  );
  const decided = {
    ...data,
    verdict,
    audits,
    scope: [...scopeInWords(tested, { isAudit: audits.length > 0 }), ...untestedClaims(audits)],
  };
  return { ...decided, markdown: indexMarkdown(decided) };
}

/** Runs without a time come first. Runs with the same time are sorted by path, so that the index is always the same. */
function byTime(left: ReadRun, right: ReadRun): number {
  const timeOf = ({ startedAt }: ReadRun): number => (startedAt === null ? -Infinity : Date.parse(startedAt));
  return timeOf(left) - timeOf(right) || (left.path < right.path ? -1 : 1);
}

/** Episodes without a journal belong to one invocation if they share its seed and follow each other closely. */
function withWholeInvocations(ordered: readonly ReadRun[]): readonly ReadRun[] {
  const later = new Map<string, ReadRun>();
  const placed = ordered.toReversed().map(run => {
    if (run.nightAt !== undefined || run.group === undefined || run.startedAt === null) return run;
    const seed = run.seed.replace(/-\d+$/, '');
    const next = later.get(seed);
    const isClose = Date.parse(next?.startedAt ?? '') - Date.parse(run.startedAt) < hourMs;
    const own = { ...run, nightAt: (isClose && next?.nightAt) || run.startedAt };
    later.set(seed, own);
    return own;
  });
  return placed.toReversed();
}

function nightName({ startedAt, nightAt }: ReadRun): string {
  return nightOf(nightAt ?? startedAt) ?? undated;
}

function nameOf({ system, workload, nemesis }: Combination): string {
  return [system, workload, nemesis].join('\n');
}

/** Every part is escaped, so that the name of a directory cannot be anything else in an address. */
function addressFrom(index: string, target: string): string {
  const parts = relative(dirname(resolve(index)), resolve(target)).split(sep);
  return ['.', ...parts.map(part => encodeURIComponent(part))].join('/');
}
