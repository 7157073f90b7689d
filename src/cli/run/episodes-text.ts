/**
 * What is printed about episodes: before the first, while they run, and after the last.
 */
import { existsSync } from 'node:fs';
import { present } from '../../base/assert.ts';
import { formatDurationMs } from '../../base/duration.ts';
import { distinctTitle } from '../../base/fingerprint.ts';
import { countEach, groupBy } from '../../base/group-by.ts';
import { shownPath } from '../../base/shown-path.ts';
import { countOf, showCount } from '../../base/text.ts';
import { groupFindings } from '../../journal/findings.ts';
import { decideSuite } from '../../verdict/suite.ts';
import { isConclusive } from '../../verdict/verdict.ts';
import type { CallRun } from '../../report/call/call.ts';
import { ordealCommand } from '../../report/commands.ts';
import { hourMs, showHours } from '../../report/many-runs/show.ts';
import { verdicts } from '../../report/verdicts.ts';
import type { Drawing } from '../../orchestrator/episodes/draw.ts';
import { inColumns } from './run-text.ts';

/** `200 episodes of 3 cases, seed 1f`, `shard 2 of 8: episodes of etcd lin-kv for 2h, seed 1f` */
export function openingLine(drawing: Drawing, forMs: number | undefined): string {
  const { cases, seed, count, shard } = drawing;
  const many = count === Infinity ? 'episodes' : countOf(ownCount(drawing), 'episode');
  const of = cases.length === 1 ? cases[0]?.name : countOf(cases.length, 'case');
  const time = forMs === undefined ? '' : ` for ${count === Infinity ? '' : 'at most '}${formatDurationMs(forMs)}`;
  return `${shard.count > 1 ? `shard ${shard.index} of ${shard.count}: ` : ''}${many} of ${of}${time}, seed ${seed}`;
}

function ownCount({ count, shard }: Drawing): number {
  return Math.floor((count - shard.index) / shard.count) + 1;
}

/** `leftMs` is undefined when only their number ends the episodes. */
export function statusLines(runs: readonly CallRun[], drawing: Drawing, leftMs: number | undefined): readonly string[] {
  const left = [
    ...(drawing.count === Infinity ? [] : [countOf(ownCount(drawing) - runs.length, 'episode')]),
    ...(leftMs === undefined ? [] : [showHours(Math.max(0, leftMs))]),
  ];
  const found = byCause(runs).map(([words, { length }]) => `found: ${words}, in ${countOf(length, 'episode')}`);
  return [`${verdictsInWords(runs)}; ${left.join(' or ')} left`, ...found];
}

/** The failed runs by the finding that fails each: `Stale reads on etcd`. */
function byCause(runs: readonly CallRun[]): readonly (readonly [words: string, runs: readonly CallRun[]])[] {
  const failed = runs.filter(({ cause }) => cause !== undefined);
  const findings = groupFindings(failed, run => ({ ...run, signature: present(run.cause), isAudit: false }));
  return findings.map(own => [`${distinctTitle(present(own[0]))} on ${own[0]?.system}`, own]);
}

/** `190 passed, 7 failed, 3 vacuous` */
function verdictsInWords(runs: readonly CallRun[]): string {
  const past: Readonly<Record<string, string>> = { pass: 'passed', fail: 'failed' };
  const words = runs.map(({ verdict }) => past[verdict] ?? verdict);
  const counts = new Map([['passed', 0], ...countEach(words)]);
  return Array.from(counts, ([word, count]) => `${showCount(count)} ${word}`).join(', ');
}

interface Closing {
  readonly drawing: Drawing;
  readonly out: string;
  readonly elapsedMs: number;
  /** How many starved episodes were repeated. */
  readonly repeated: number;
}

export function closingText(runs: readonly CallRun[], { drawing, out, elapsedMs, repeated }: Closing): string {
  const byCase = groupBy(runs, ({ name }) => name);
  const rows = drawing.cases.flatMap(({ name }) => {
    const own = byCase.get(name);
    if (!own) return [[`· ${name}`, 'no episode was started']];
    const { verdict, counted } = decideSuite(own);
    const why = isConclusive(verdict) ? '' : `: ${counted.find(({ asExpected }) => !asExpected)?.reasons[0]}`;
    return [[`${verdicts[verdict].mark} ${name}`, verdictsInWords(own) + why]];
  });
  const found = byCause(runs).flatMap(([words, own]) => {
    const path = shownPath(own.toSorted((left, right) => left.seconds - right.seconds)[0]?.directory ?? '');
    return [
      '',
      `${words}, in ${countOf(own.length, 'episode')}`,
      `  shortest: ${path}/${existsSync(`${path}/report.html`) ? 'report.html' : ' (its report could not be written)'}`,
      `  shrink:   ${ordealCommand('minimise', path)}`,
    ];
  });
  const perHour = showCount(Math.round((runs.length / elapsedMs) * hourMs));
  const starved =
    repeated === 0 ? '' : `; ${countOf(repeated, 'attempt')} had to be repeated because this machine was too busy`;
  return [
    '',
    inColumns(rows),
    ...found,
    '',
    `${countOf(runs.length, 'episode')} in ${showHours(elapsedMs)} (${perHour} per hour), seed ${drawing.seed}${starved}`,
    `report of all runs: ${ordealCommand('report', shownPath(out))}`,
    '',
  ].join('\n');
}
