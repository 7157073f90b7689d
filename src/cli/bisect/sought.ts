/** The bug that a bisection looks for: one on file, or the failure of a run. */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { present } from '../../base/assert.ts';
import { suggestion } from '../../base/by-name.ts';
import { OrdealError } from '../../base/errors.ts';
import { distinctTitle } from '../../base/fingerprint.ts';
import { shellWord } from '../../base/text.ts';
import { usualBugFolder } from '../../config/bugs/known-bugs.ts';
import { loadBugs } from '../../config/bugs/read-bug.ts';
import { loadPlan } from '../../config/plan/load-plan.ts';
import type { BugPlace, KnownBug } from '../../diagnosis/known-bug.ts';
import { bugPlanOf } from '../../orchestrator/bugs/file-bug.ts';
import { causeOf } from '../../orchestrator/bugs/find-cause.ts';
import type { MeasuredCause } from '../../run/plan.ts';
import { kindsBefore, leadsAt } from '../bugs/failures.ts';

export interface Sought extends BugPlace {
  readonly title: string;
  readonly cause: MeasuredCause;
  /** The other bugs on file, behind which the checkers must look. */
  readonly others: readonly KnownBug[];
  /** The folder of the bug files, beside which the configuration is. */
  readonly folder: string;
  /** The program of a run that had no configuration. */
  readonly bin?: string;
}

export async function soughtBug(
  bug: string,
  { knownBugs, target }: Record<'knownBugs' | 'target', string | undefined>,
): Promise<Sought> {
  const name = basename(bug).replace(/\.ya?ml$/i, '');
  const isRun = existsSync(bug) && statSync(bug).isDirectory();
  const folder =
    knownBugs ?? (bug.includes('/') && !isRun ? dirname(bug) : join(dirname(target ?? '.'), usualBugFolder));
  const all = loadBugs(folder);
  const filed = all.find(each => each.name === name);
  if (filed) {
    const [cause] = filed.causes.toSorted((a, b) => b.rate.failed / b.rate.runs - a.rate.failed / a.rate.runs);
    return { ...filed, cause: present(cause), others: all.filter(each => each !== filed), folder };
  }
  const [lead] = isRun ? await leadsAt(bug) : [];
  if (!lead) {
    const names = all.map(each => each.name);
    throw new OrdealError(isRun ? `there is no new failure in ${bug}` : `no bug "${name}" is on file`, {
      code: 'NO_SUCH_BUG',
      hint: names.length > 0 ? suggestion(name, names) : 'name a bug file, or the directory of a run that failed',
    });
  }
  const { violation, filing, source } = lead;
  const plan = typeof source === 'string' ? loadPlan({ plan: source }) : source.plan;
  const { failed, runs } = plan.failure ?? { failed: 1, runs: 1 };
  // Which of its faults it needs is not known.
  const cause = { ...causeOf({ violation, planned: { plan } }, kindsBefore(lead)), trigger: [] };
  return {
    ...filing,
    title: distinctTitle(violation),
    cause: { ...cause, plan: bugPlanOf(plan, filing.tuning), rate: { failed, runs } },
    others: loadBugs(knownBugs ?? filing.folder),
    ...('command' in plan.system &&
      filing.configuration === undefined && { bin: plan.system.command.map(shellWord).join(' ') }),
  };
}
