/**
 * Reads quarantine entries, regression plans and the findings of a baseline as known bugs. Nobody has looked for their causes, so each
 * is known by its signature alone, which keeps its breadth. An entry has no plan to replay, and the other two excuse nothing.
 */
import type { KnownFinding } from '../../diagnosis/finding.ts';
import type { KnownBug, ReplayedBug } from '../../diagnosis/known-bug.ts';
import type { KnownFailure } from '../../run/plan.ts';
import { cleanRunsNeeded, isFixed } from '../fixed.ts';

export function bugOfEntry({ signature, ...notes }: Omit<KnownFinding, 'system' | 'nemesis'>): KnownBug {
  const causes = [{ trigger: [], symptoms: [signature] }];
  return { ...notes, name: signature, title: 'in quarantine', status: 'open', signature, causes };
}

/** `name` is that of its runs. */
export function bugOfRegression(name: string, failure: KnownFailure): ReplayedBug {
  const { signature, title, clean: cleanBefore } = failure;
  const status = isFixed(failure) ? 'fixed' : 'open';
  return { name, title, status, signature, plan: name, cleanBefore, needed: cleanRunsNeeded(failure) };
}

export function bugOfBaseline(finding: Omit<ReplayedBug, 'name' | 'status' | 'plan'> & { run: string }): ReplayedBug {
  return { ...finding, name: finding.run, status: 'open', plan: finding.run };
}
