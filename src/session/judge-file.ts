/**
 * Judges a history in a file as a user asks for it: a consistency may also have the name that a store gives it, `postgres:read-committed`.
 */
import { isConsistency } from '../checker/consistency/levels.ts';
import { consistencyOf, type StorePromise } from '../config/consistency.ts';
import { type JudgeRequest, judge, nameOf } from '../judge/judge.ts';
import type { Judgement } from '../judge/judging.ts';
import type { JudgeOptions } from '../judge/workers.ts';

/**
 * Errors: those of reading (`CANNOT_READ_HISTORY`, `MALFORMED_HISTORY`, `HISTORY_TOO_LARGE`), of names (`UNKNOWN_CHECKER`, `UNKNOWN_CONSISTENCY`,
 * `UNKNOWN_MODEL`, `NO_SUCH_BEGINNING`, `NO_MODEL`, `NOTHING_TO_JUDGE`), and what a checker refuses (`UNSUPPORTED_OPERATION`).
 */
export async function judgeFile(request: JudgeRequest, options: JudgeOptions = {}): Promise<Judgement> {
  const stores = request.consistency?.includes(':') ? await import('../config/store-promises.ts') : null;
  return await judge(asUserMeans(request, stores?.storePromises() ?? []), options);
}

/** A run passes the model of its workload whether or not a checker needs it; a user who names one wants it judged. */
export function asUserMeans(request: JudgeRequest, promises: readonly StorePromise[]): JudgeRequest {
  const { model, checkers, consistency } = request;
  if (consistency !== undefined) return { ...request, consistency: consistencyOf(consistency, promises) };
  const isUnused = model !== undefined && checkers !== undefined && !checkers.map(nameOf).some(isConsistency);
  return isUnused ? { ...request, consistency: 'linearizable' } : request;
}
