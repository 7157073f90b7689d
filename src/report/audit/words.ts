/**
 * The wording that the terminal, Markdown and the page share for an audit.
 */
import { groupBy } from '../../base/group-by.ts';
import { countOf, enumerate } from '../../base/text.ts';
import { showHours, showMinute } from '../many-runs/show.ts';
import type { Appearance, AuditFinding, EarlierFinding } from '../../journal/audit-schema.ts';
import type { AuditCell, AuditReport } from './schema.ts';

export const stateMarks: Readonly<Record<AuditCell['state'], string>> = {
  held: '✓',
  violated: '✗',
  'not claimed': '○',
  untested: '·',
};

export function auditHeadline({ name, episodes, seconds, seed }: AuditReport): string {
  return `Audit of ${name}: ${countOf(episodes, 'episode')} in ${showHours(seconds * 1000)}, seed ${seed}`;
}

export interface MatrixRow {
  readonly label: string;
  readonly cells: readonly AuditCell[];
  /** Set if the whole row is untested for one reason. */
  readonly untested: string | null;
}

export function rowsOf({ cells }: AuditReport): readonly MatrixRow[] {
  return Array.from(
    groupBy(cells, ({ family }) => family),
    ([family, own]) => ({
      label: family === 'none' ? 'no faults' : family,
      cells: own,
      untested: own.every(({ state, reason }) => state === 'untested' && reason === own[0]?.reason)
        ? (own[0]?.reason ?? null)
        : null,
    }),
  );
}

/** `held`, or `seen with` where the faults of the row may not be the cause. */
export function stateInWords({ state, isSeenWith }: AuditCell): string {
  return isSeenWith ? 'seen with' : state;
}

function verifiedInWords({ guarantee, family }: AuditCell, count: number): string {
  return {
    durability: `read ${countOf(count, 'write')} acknowledged ${family === 'none' ? 'earlier' : 'before such a fault'}`,
    consistency: `checked ${countOf(count, 'response')}`,
    integrity: `checked ${countOf(count, 'response')}`,
    convergence: `compared ${countOf(count, 'replica')}`,
    recovery: `saw ${countOf(count, 'node')} serve after healing`,
  }[guarantee];
}

export function evidenceInWords(cell: AuditCell): string {
  const { verified, episodes, operations, succeeded, faults, failovers, family } = cell;
  return [
    ...(verified === undefined ? [] : [verifiedInWords(cell, verified)]),
    countOf(episodes, 'episode'),
    succeeded === undefined ? countOf(operations, 'operation') : countOf(succeeded, 'successful operation'),
    ...(family === 'none' ? [] : [countOf(faults, 'effective fault')]),
    ...(family === 'none' || failovers === undefined ? [] : [countOf(failovers, 'failover')]),
  ].join(', ');
}

export function findingInWords(finding: AuditFinding): string {
  const { title, workload, status, isGuess } = finding;
  const label = {
    violated: isGuess ? ' (guessed workload)' : '',
    quarantined: ' (quarantined)',
    observed: ' (observed, not claimed)',
  }[status];
  return `${title}: ${workload}, ${faultsOfFinding(finding)}${label}`;
}

/** `under kill` says that replays without kills passed. Any other fault was only `seen with` the finding. */
function faultsOfFinding({
  kinds,
  needs = [],
  seenWith = kinds,
}: Pick<Appearance, 'kinds' | 'needs' | 'seenWith'>): string {
  if (seenWith.length === 0) return underFaults(needs);
  const seen = `seen with ${seenWith.join(' + ')}`;
  return needs.length === 0 ? seen : `${underFaults(needs)} and ${seen}`;
}

/** Empty if it appeared in only one way. */
export function appearancesInWords({ appearances = [] }: AuditFinding): readonly string[] {
  if (appearances.length < 2) return [];
  return Array.from(
    groupBy(appearances, ({ signature }) => signature),
    ([signature, own]) => {
      const places = own.map(faultsOfFinding);
      return `${signature}: ${enumerate(places, 8)}`;
    },
  );
}

export function reproductionInWords({ rate, plan, episodes }: AuditFinding): string {
  return `${rate ? `fails in ${rate.failed} of ${countOf(rate.runs, 'run')}` : `seen in ${countOf(episodes, 'episode')}, not repeated or shrunk`}; ${plan.size}`;
}

export function commandsOf({ command, shrinkCommand }: AuditReport['findings'][number]): readonly string[] {
  return shrinkCommand === undefined ? [command] : [command, shrinkCommand];
}

export interface Section {
  readonly title: string;
  readonly lines: readonly string[];
}

/** What follows the matrix and the findings. */
export function sectionsOf(audit: AuditReport): readonly Section[] {
  const { claims, workloads, faults, inconclusive, repeated = [], guesses = [], notes, cells } = audit;
  const levels = byReason(
    workloads.map(({ name, consistency, unavailable }) => [name, unavailable === null ? consistency : null]),
  );
  const exceptions = claims.except.map(
    ({ guarantees, under, majority, workloads: only, reason }) =>
      `not claimed: ${guarantees.join(', ')}${only ? ` of ${only.join(', ')}` : ''}${under ? ` under ${under.join(', ')}` : ''}${majority ? ' of a majority' : ''} (${reason})`,
  );
  const partly = rowsOf(audit).flatMap(row => (row.untested === null ? row.cells : []));
  const failures = new Map(audit.obligations?.flatMap(({ subject, reason }) => (reason ? [[subject, reason]] : [])));
  const gaps = byReason([
    ...partly.map(cell => [cellName(cell), cell.state === 'untested' ? cell.reason : null] as const),
    ...workloads.map(
      ({ name, unavailable, episodes }) =>
        [name, unavailable ?? (episodes === 0 ? (failures.get(name) ?? 'no episode with a result') : null)] as const,
    ),
    ...faults
      .filter(({ family, effective }) => effective === 0 && partly.some(cell => cell.family === family))
      .map(
        ({ kind, unavailable, episodes, error }) =>
          [
            kind,
            unavailable ??
              error ??
              (episodes === 0 ? 'no episode with a result' : 'never took effect in an episode with a result'),
          ] as const,
      ),
  ]);
  return [
    { title: 'Guessed workloads', lines: guesses },
    ...changesOf(audit.baseline, cells),
    {
      title: 'Notes on the matrix',
      lines: byReason(
        cells.map(cell => [cellName(cell), cell.state === 'held' || cell.state === 'violated' ? cell.reason : null]),
      ),
    },
    {
      title: 'Claims',
      lines: [...levels, ...(exceptions.length > 0 ? exceptions : ['every guarantee under every fault'])],
    },
    {
      title: `Inconclusive: ${countOf(inconclusive.length, 'episode')}`,
      lines: episodeLines(inconclusive),
    },
    { title: `Repeated: ${countOf(repeated.length, 'attempt')}`, lines: episodeLines(repeated) },
    {
      title: 'Injection points',
      lines: faults.flatMap(({ kind, points }) =>
        points ? [`${kind}: ${points.tried} of ${countOf(points.known, 'known point')} tried`] : [],
      ),
    },
    { title: 'Also untested', lines: [...gaps, ...notes] },
  ].filter(({ lines }) => lines.length > 0);
}

function episodeLines(episodes: AuditReport['inconclusive']): readonly string[] {
  return episodes
    .slice(0, 5)
    .map(({ workload, kinds, reason, run }) => `${run}, ${workload} ${underFaults(kinds)}: ${reason}`);
}

function fateInWords({ state, clean, cleanBefore, needed, setup }: EarlierFinding): string {
  const total = clean + cleanBefore;
  return {
    'still failing': state,
    'not retried': `${state}${setup ? '' : ', because its plan was not available to this audit'}`,
    'not reproduced': `${state} in ${total} of the ${needed} replays needed to count as fixed`,
    fixed: `${state}, after ${countOf(total, 'clean replay')}`,
  }[state];
}

function changesOf(baseline: AuditReport['baseline'], cells: readonly AuditCell[]): readonly Section[] {
  if (!baseline) return [];
  const weight = ({ state, was }: AuditCell): number => (state === 'violated' ? 0 : was === 'violated' ? 1 : 2);
  const fates = byReason(
    (baseline.findings ?? []).map(each => [`${each.signature} ${faultsOfFinding(each)}`, fateInWords(each)]),
  );
  const changes = byReason(
    cells
      .toSorted((one, other) => weight(one) - weight(other))
      .map(cell => [cellName(cell), cell.was && `now ${cell.state}, was ${cell.was}`]),
  );
  const lines = [...fates, ...changes];
  return [
    {
      title: `Changes since the audit of ${baseline.name} at ${showMinute(baseline.startedAt)} UTC`,
      lines: lines.length > 0 ? lines : ['none'],
    },
  ];
}

function byReason(entries: readonly (readonly [name: string, reason: string | null])[]): readonly string[] {
  return [...groupBy(entries, ([, reason]) => reason)].flatMap(([reason, own]) =>
    reason === null
      ? []
      : [
          `${enumerate(
            own.map(([name]) => name),
            6,
          )}: ${reason}`,
        ],
  );
}

function cellName({ guarantee, family }: AuditCell): string {
  return `${guarantee} ${underFaults(family === 'none' ? [] : [family])}`;
}

export function underFaults(kinds: readonly string[]): string {
  return kinds.length === 0 ? 'without faults' : `under ${kinds.join(' + ')}`;
}
