/** What an invocation says about known bugs when it ends. */
import type { CallResult } from './call/call.ts';
import { bugLines, hasPast } from './overview/words.ts';
import { ordealCommand } from './commands.ts';
import { shownPath } from '../base/shown-path.ts';
import { entriesOfType, type Journal } from '../journal/schema.ts';

/** An audit has these rows below its matrix. */
export function bugsText({ overview, summary, runs }: CallResult, width: number): string {
  if (!overview || summary) return '';
  const hasRows = hasPast(overview) || runs.some(({ findings }) => findings.some(each => each.quarantinedUntil));
  const lines = [...overview.notes, ...(hasRows ? bugLines(overview, width) : [])];
  return lines.length === 0 ? '' : `\n${lines.join('\n')}\n`;
}

/** For an invocation in which a quarantine entry or a regression plan has met its finding, so that it can be converted. */
export function acceptHint(journal: Journal): string {
  const isConvertible = entriesOfType(journal, 'run').some(({ role, violations }) =>
    violations.some(({ status, bug }) => !bug && (status === 'quarantined' || role === 'regression')),
  );
  const command = ordealCommand('accept', shownPath(journal.out));
  return isConvertible
    ? `\nhint: bug files replace quarantine entries and regression plans, and hide less. To convert: ${command}\n`
    : '';
}
