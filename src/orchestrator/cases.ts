/**
 * Gives the cases of a configuration to the pool, one after the other. A case that cannot be run does not stop the others; an abort does.
 */
import type { Property } from '../checker/checker.ts';
import type { CaseOutcome, PlannedCase } from './case.ts';
import { everyOutcome } from './mix/outcomes.ts';
import type { Pool } from './pool/pool.ts';
import type { PooledCase } from './pool/pooled-case.ts';

export interface CasesOptions extends Pick<PooledCase, 'show'> {
  readonly pool: Pick<Pool, 'run'>;
  readonly signal: AbortSignal;
  /** Called after each case. */
  readonly onOutcome: (outcome: CaseOutcome) => void;
}

/** Returns the outcomes of the cases that were begun. `rounds` repeat the same cases with other seeds. */
export async function runCases(
  rounds: readonly (readonly PlannedCase[])[],
  { pool, signal, show, onOutcome }: CasesOptions,
): Promise<readonly CaseOutcome[]> {
  const outcomes: CaseOutcome[] = [];
  const shown = new Map<string, readonly Property[]>();
  for (const [index, round] of rounds.entries()) {
    const recorded = new Map<string | null, CaseOutcome>();
    for (const each of round) {
      const { name, planned, sameHistoryAs } = each;
      const otherRuns = { earlier: shown.get(name) ?? [], moreToCome: index < rounds.length - 1 };
      const pooled: PooledCase = {
        ...each,
        planned: { ...planned, otherRuns },
        purpose: { role: 'case' },
        original: recorded.get(sameHistoryAs),
        dependents: round.filter(other => other.sameHistoryAs === name),
        show,
      };
      const outcome = await pool.run(pooled, signal);
      if (outcome === null) return outcomes;
      recorded.set(name, outcome);
      const properties = outcome.run?.judgement.results.flatMap(result => result.properties ?? []) ?? [];
      if (properties.length > 0) shown.set(name, properties);
      outcomes.push(...everyOutcome(outcome));
      for (const own of everyOutcome(outcome)) onOutcome(own);
    }
  }
  return outcomes;
}
