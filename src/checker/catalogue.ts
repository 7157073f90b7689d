/**
 * The checkers by name.
 */
import { byName } from '../base/by-name.ts';
import { OrdealError } from '../base/errors.ts';
import { application } from './application/application.ts';
import type { Checker } from './checker.ts';
import { type ConsistentOptions, consistent } from './consistency/consistent.ts';
import { consistenciesIn, consistencyModels, isConsistency } from './consistency/levels.ts';
import { convergence } from './convergence/convergence.ts';
import { availability } from './measure/availability.ts';
import { coverage, coverageChecker, type Expectation } from './measure/coverage.ts';
import { staleReads } from './measure/stale-reads.ts';
import { properties, propertiesChecker } from './properties/properties.ts';
import { bank } from '../workloads/bank/checker.ts';
import { casCounter } from '../workloads/cas-counter/checker.ts';
import { counter } from '../workloads/g-counter/checker.ts';
import { echo } from '../workloads/echo/checker.ts';
import { kafka } from '../workloads/kafka/checker.ts';
import { lock } from '../workloads/lock/checker.ts';
import { overwritten } from '../workloads/lww-map/checker.ts';
import { atLeastOnce } from '../workloads/queue/at-least-once.ts';
import { atMostOnce } from '../workloads/queue/at-most-once.ts';
import { saga } from '../workloads/saga/checker.ts';
import { restore } from '../workloads/restored-set/checker.ts';
import { set } from '../workloads/g-set/checker.ts';
import { stableLatency } from '../workloads/g-set/stable-latency.ts';
import { uniqueIds } from '../workloads/unique-ids/checker.ts';

/** What some checkers must know besides the history. */
export interface CheckerOptions extends ConsistentOptions {
  readonly expectation?: Expectation;
}

/** The checkers that always run come first; then from the general to the particular. */
export const checkers: readonly Checker[] = [
  availability,
  coverage,
  ...consistencyModels.map(({ name, summary }) => ({ ...consistent([name]), summary })),
  convergence,
  staleReads,
  set,
  stableLatency,
  restore,
  counter,
  casCounter,
  overwritten,
  atLeastOnce,
  atMostOnce,
  kafka,
  lock,
  saga,
  uniqueIds,
  echo,
  bank,
  application,
  properties,
];

/** A name may also be an isolation level, or list several levels of which one must hold. Throws `UNKNOWN_CHECKER`, `UNKNOWN_MODEL`, `NO_SUCH_BEGINNING`. */
export function checkerByName(name: string, options: CheckerOptions = {}): Checker {
  if (isConsistency(name)) return consistent(consistenciesIn(name), options);
  if (name === 'coverage' && options.expectation) return coverageChecker(options.expectation);
  if (name === 'properties' && options.expectation?.otherRuns) return propertiesChecker(options.expectation.otherRuns);
  const checker = byName(checkers, { kind: 'checker', name });
  // To these, it does not matter what the data holds at first.
  if (options.initial === undefined || [availability, coverage, convergence].includes(checker)) return checker;
  throw new OrdealError(`the checker ${name} takes no initial value`, {
    code: 'NO_SUCH_BEGINNING',
    hint: 'leave the initial value out, or judge by a model alone: --model NAME --checker linearizable',
  });
}
