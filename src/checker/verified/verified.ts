/**
 * What a checker has verified, as facts with counts. An audit says that a guarantee held only on the strength of these.
 */
import type { Guarantee } from '../../base/claims.ts';
import { columnsOf, outcomeCodes } from '../../history/columns/columns.ts';
import type { History } from '../../history/history.ts';

/**
 * | Guarantee | What is counted |
 * | --- | --- |
 * | `durability` | Acknowledged writes that a later read returned |
 * | `consistency` | Responses that were checked against a consistency or isolation level |
 * | `integrity` | Responses that were checked for their form and origin |
 * | `convergence` | Replicas that were compared |
 * | `recovery` | Nodes that served a request after healing |
 */
export interface Verified {
  readonly guarantee: Guarantee;
  readonly count: number;
  /** For durability: the id of the fault before which the writes were acknowledged, and after which they were read. */
  readonly fault?: number;
}

/** For a checker that has examined every successful response. */
export function everyResponse(guarantee: 'consistency' | 'integrity', { operations }: History): Verified {
  const outcomes = columnsOf(operations).outcome;
  const count = outcomes.reduce((total, outcome) => total + Number(outcome === outcomeCodes.ok), 0);
  return { guarantee, count };
}
