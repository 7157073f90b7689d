/**
 * Runs audits on one pool, and shows their progress.
 */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { present } from '../../base/assert.ts';
import { shownPath } from '../../base/shown-path.ts';
import { countOf } from '../../base/text.ts';
import { decideJob } from '../../journal/decision.ts';
import { auditPage } from '../../journal/directories/audit-files.ts';
import { guessInWords } from '../../journal/probe.ts';
import { hasFailure, problemInWords } from '../../verdict/suite.ts';
import type { AuditReport } from '../../report/audit/schema.ts';
import { summaryText } from '../../report/audit/terminal.ts';
import { requestedObligations } from '../../journal/obligations/obligations.ts';
import { problemOf } from '../../journal/obligations/words.ts';
import { type EntryOf, entriesOfType } from '../../journal/schema.ts';
import { showHours } from '../../report/many-runs/show.ts';
import { makeOutput } from '../../run/run-directory.ts';
import type { Audit } from '../../audit/audit.ts';
import { probe } from '../../audit/probe.ts';
import type { Subject } from '../../audit/subject.ts';
import { hostCapabilities } from '../../orchestrator/applicable/capabilities.ts';
import type { SurveyOptions } from '../../audit/survey/survey.ts';
import type { CaseOutcome } from '../../orchestrator/case.ts';
import { appendSkipped } from '../../orchestrator/journal/append.ts';
import { keepShrunk } from '../../orchestrator/keep-plan.ts';
import { describeError } from '../failure.ts';
import { episodeNews } from '../run/episode-news.ts';
import type { RunFlags } from '../run/run-session.ts';
import { caseText } from '../run/run-text.ts';
import { builtInReporter } from '../run/reporters.ts';
import { caseObligations, type Work, type WorkContext } from '../run/work.ts';
import { textWidth, usesColour } from '../screen.ts';
import { type ShownPool, shownPool } from '../shown-pool.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { LiveResults, saveRecords } from './live-results.ts';

export interface PendingAudit extends Pick<EntryOf<'audit'>, 'baseline' | 'namedFaults' | 'namedWorkloads'> {
  readonly subject: Subject;
  readonly start: (host: Pick<SurveyOptions, 'capabilitiesOf' | 'probe'>) => Promise<Audit>;
}

type Flags = Pick<RunFlags, 'out' | 'bail' | 'regressions'>;

export function auditWork(pending: readonly PendingAudit[], flags: Flags): Omit<Work, 'plans'> {
  const audits: Audit[] = [];
  return {
    reporters: [{ name: 'html', reporter: builtInReporter('html'), file: auditPage(flags.out) }],
    obligations: pending.flatMap(({ subject: { name }, baseline, namedWorkloads, namedFaults }) => [
      ...caseObligations([{ name }]),
      ...requestedObligations({ name, baseline, namedWorkloads, namedFaults }),
    ]),
    async prepare(context) {
      makeOutput(flags.out, () => undefined);
      await using shown = shownPool({ ...context, status: () => ['finding out what applies'] });
      context.onShown(shown.notice);
      // The page of the previous audit must not pass for this one.
      new LiveResults(context, shown).save();
      for (const each of pending)
        if (!context.signal.aborted) audits.push(...(await begin(each, { ...context, shown })));
    },
    run: context => runAudits(audits, { ...context, flags }),
    conclude: (_, { journal }) => void saveRecords(journal, sentence => process.stderr.write(`${sentence}\n`)),
    closingText({ summary }, { verbose }) {
      const page = shownPath(auditPage(flags.out));
      return summaryText(present(summary), { colour: usesColour(), width: textWidth(), verbose, page });
    },
  };
}

/** A system that cannot be surveyed counts as a run that did not start, and the others go on. */
async function begin(
  { subject, start, ...duties }: PendingAudit,
  { shown, signal, quiet, journal, stream }: WorkContext & { readonly shown: ShownPool },
): Promise<readonly Audit[]> {
  const { name, claims } = subject;
  const say = (sentence: string): void => (quiet ? undefined : shown.notice(sentence));
  using scratch = temporaryFolder('audit');
  try {
    const audit = await start({
      capabilitiesOf: planned =>
        hostCapabilities(planned, { directory: mkdtempSync(join(scratch.path, 'survey-')), signal, onProgress: say }),
      async probe(planned) {
        const onDoubt = (outcome: CaseOutcome): void => shown.write(doubtText(outcome), stream);
        const probed = await probe(planned, { name, journal, pool: shown.pool, signal, onDoubt });
        signal.throwIfAborted();
        return present(probed).unavailable;
      },
    });
    const { workloads, faults, space, probes } = audit.survey;
    const { baseline } = entriesOfType(journal, 'audit').find(each => each.name === name) ?? duties;
    const needsFaults = space.moves.length > 0 || duties.namedFaults.some(each => each !== 'none');
    journal.append({ type: 'audit', name, claims, workloads, faults, ...duties, baseline, needsFaults });
    for (const each of decideJob([journal]).obligations)
      if (each.name === name && each.cause === 'unavailable')
        shown.notice(`${problemInWords(problemOf(each))}; the audit cannot pass`);
    const guesses = probes.length > 0 ? ` (and ${probes.length} to be probed)` : '';
    const counts = `${countOf(usable(workloads) - probes.length, 'workload')}${guesses}, ${countOf(usable(faults), 'fault kind')}`;
    say(`auditing ${name}: ${counts}, seed ${journal.header.seed}`);
    say(
      `a first pass takes ${probes.length > 0 ? 'at most' : 'about'} ${showHours(audit.planner.firstPassMs())} with one job`,
    );
    return [audit];
  } catch (error) {
    if (signal.aborted) return [];
    shown.write(`${describeError(error)}\n`);
    appendSkipped(journal, { name, plan: subject.base.plan, error: error as Error });
    return [];
  }
}

async function runAudits(audits: readonly Audit[], context: WorkContext & { readonly flags: Flags }): Promise<void> {
  const { flags, journal, signal } = context;
  const leftMs = (): number => Math.max(0, context.leftMs() ?? 0);
  const status = (): readonly string[] => [
    `${showHours(leftMs())} left`,
    ...live.records.flatMap(record =>
      audits.filter(({ names }) => names[0] === record.name).map(audit => statusOf(record, audit)),
    ),
  ];
  await using shown = shownPool({ ...context, status });
  context.onShown(shown.notice);
  const live = new LiveResults(context, shown);
  const news = episodeNews(shown, context);
  const enough = new AbortController();
  const bailOnFailure = (): void => {
    const counted = flags.bail ? decideJob([journal]).counted : [];
    if (hasFailure(counted.filter(({ execution }) => execution.role !== 'regression'))) enough.abort();
  };
  bailOnFailure();
  live.update();
  if (!context.quiet) shown.notice(`results so far: ${shownPath(auditPage(flags.out))}`);
  const run = (audit: Audit): Promise<void> =>
    audit.run({
      ...{ ...news, journal, signal, leftMs, pool: shown.pool, onNotice: shown.notice },
      timeIsUp: AbortSignal.any([context.timeIsUp, enough.signal]),
      onOutcome(outcome) {
        if (outcome.blocking.length > 0) bailOnFailure();
        if (news.onOutcome(outcome)) live.update();
        else live.updateIfDue();
      },
      onDoubt(outcome) {
        shown.write(doubtText(outcome), context.stream);
        live.update();
      },
      onShrunk(plan, original) {
        live.update();
        if (flags.regressions !== undefined && !signal.aborted)
          keepShrunk(flags.regressions, plan, { from: [original], onlyIfNew: true });
      },
    });
  await Promise.all(audits.map(run));
}

function doubtText(outcome: CaseOutcome): string {
  return `${caseText(outcome)}${guessInWords(outcome.plan.workload)}\n`;
}

const stages = {
  singles: 'first pass',
  pairs: 'combinations',
  focus: 'following up unusual behaviour',
} as const;

type Choices = readonly { readonly episodes: number; readonly unavailable: string | null }[];

function statusOf({ name, episodes, workloads, faults, findings }: AuditReport, { planner, shrinking }: Audit): string {
  const tried = (all: Choices): string => `${all.filter(each => each.episodes > 0).length}/${usable(all)}`;
  const counts = `${countOf(episodes, 'episode')}, ${tried(workloads)} workloads, ${tried(faults)} faults, ${countOf(findings.length, 'finding')}`;
  return `${name}: ${counts} (${shrinking === null ? stages[planner.stage] : `shrinking: ${shrinking}`})`;
}

function usable(all: Choices): number {
  return all.filter(each => each.unavailable === null).length;
}
