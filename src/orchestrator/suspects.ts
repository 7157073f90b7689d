/** The faults that most likely caused a finding, which shrinking tries first. */
import type { Diagnosis } from '../diagnosis/diagnosis.ts';
import { signaturesOf } from '../diagnosis/signature.ts';
import type { RunFacts } from '../run/facts.ts';
import type { CaseOutcome } from './case.ts';

interface Evidence {
  readonly diagnosis: Pick<Diagnosis, 'findings'>;
  readonly facts: Pick<RunFacts, 'lastFaults'>;
}

/** Their ids. A crash is no finding of the history. Undefined if the run has neither. */
export function suspectsIn({ diagnosis, facts }: Evidence, signature: string): readonly number[] | undefined {
  const finding = diagnosis.findings.find(each => signaturesOf(each).includes(signature));
  return finding?.cases[0].faults ?? facts.lastFaults?.map(({ id }) => id);
}

export function suspectsOf(outcome: CaseOutcome | null, signature: string): readonly number[] | undefined {
  const run = outcome?.run;
  return run ? suspectsIn({ diagnosis: run.judgement.diagnosis, facts: run.facts }, signature) : undefined;
}
