/**
 * The layout of the columns in a payload. Writer and reader use the same lists, so they cannot disagree.
 *
 * Times are whole microseconds. An end is written as its distance from the beginning, and as -1 for "never".
 */
import type { ReportData, ReportMessages, ReportOperations } from '../data.ts';

/**
 * `delta` writes the difference to the entry before. `plain` writes the number plus one, because -1 stands for nothing.
 */
export type Way = 'plain' | 'delta';

export const operationColumns = [
  ['process', 'delta'],
  ['node', 'plain'],
  ['f', 'plain'],
  ['key', 'plain'],
  ['input', 'delta'],
  ['output', 'delta'],
  ['error', 'plain'],
  ['call', 'delta'],
  ['outcome', 'plain'],
] as const satisfies readonly (readonly [keyof ReportOperations, Way])[];

export const messageColumns = [
  ['from', 'plain'],
  ['to', 'plain'],
  ['body', 'delta'],
  ['fate', 'plain'],
] as const satisfies readonly (readonly [keyof ReportMessages, Way])[];

/** The JSON before the columns. */
export interface PayloadHead {
  readonly data: ReportData;
  readonly operations: Pick<
    ReportOperations,
    'length' | 'nodes' | 'functions' | 'keys' | 'keysAsJson' | 'values' | 'errors'
  >;
  readonly messages: Pick<ReportMessages, 'length' | 'names' | 'bodies'>;
}
