/** The known bugs of an invocation in lines, for the terminal and for Markdown. */
import { groupBy } from '../base/group-by.ts';
import { countOf } from '../base/text.ts';
import type { BugState } from '../journal/bugs.ts';
import { ordealCommand } from './commands.ts';
import { shownPath } from '../base/shown-path.ts';
import { entriesOfType, type Journal } from '../journal/schema.ts';

/** Empty without bugs. */
export function bugsText(bugs: readonly BugState[], bullet = '  '): string {
  const omitted = groupBy(
    bugs.filter(({ state }) => state === 'not replayed'),
    ({ reason }) => reason,
  );
  const lines = [
    ...bugs.filter(({ state }) => state !== 'not replayed').map(bugLine),
    ...Array.from(
      omitted,
      ([reason, same]) => `? ${same.map(({ name }) => name).join(', ')}: not replayed, because ${reason}`,
    ),
  ];
  return lines.length === 0 ? '' : `\nBugs on file:\n${lines.map(line => `${bullet}${line}\n`).join('')}`;
}

export function bugLine({ name, state, seen, clean, needed, reason }: BugState): string {
  const runs = `seen in ${countOf(seen, 'run')}`;
  const lines: Readonly<Record<BugState['state'], string>> = {
    known: `· ${name}: known, ${runs}`,
    worse: `✗ ${name}: much worse than when it was accepted`,
    expired: `✗ ${name}: expired, ${runs}`,
    returned: `✗ ${name}: returned, ${runs}`,
    'not seen': `· ${name}: not seen; ${clean} of the ${needed} clean replays that show a fix`,
    'looks fixed': `✓ ${name}: looks fixed after ${countOf(clean, 'clean replay')}. Run: ${ordealCommand('close', name)}`,
    'still fixed': `✓ ${name}: still fixed`,
    'not replayed': `? ${name}: not replayed, because ${reason}`,
  };
  return lines[state];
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
