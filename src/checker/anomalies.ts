/**
 * Everything that a checker can prove against a history: what makes it invalid, and what keeps it from a stronger level.
 */
import type { Anomaly, CheckResult, JudgedLevel } from './checker.ts';

export function anomaliesIn(result: CheckResult): readonly Anomaly[] {
  return [...decisiveIn(result), ...otherFailures(result).map(({ anomaly }) => anomaly)];
}

/** The levels that fail for a reason that did not decide the verdict. */
export function otherFailures(result: CheckResult): readonly (JudgedLevel & Required<Pick<JudgedLevel, 'anomaly'>>)[] {
  const decisive = decisiveIn(result).map(({ explanation }) => explanation);
  return (result.levels ?? []).flatMap(({ anomaly, ...level }) =>
    anomaly && !decisive.includes(anomaly.explanation) ? [{ ...level, anomaly }] : [],
  );
}

/** What makes the result invalid. */
export function decisiveIn(result: CheckResult): readonly Anomaly[] {
  return result.validity === 'invalid' ? result.anomalies : [];
}

/** A witness was replayed where it was found, and is as long as the history: not worth a second copy on disk. */
export function withoutWitness(result: CheckResult): CheckResult {
  if (result.validity !== 'valid') return result;
  const { witness: _, ...rest } = result;
  return rest;
}
