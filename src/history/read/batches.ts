/**
 * Reads another tool's history as it arrives, as a series of short histories. Each is read by the ordinary reader, and begins
 * with lines of the one before: the open invocations, and the last completed operation, so that the reader also checks the seam.
 */
import { present } from '../../base/assert.ts';
import { absent, columnsOf } from '../columns/columns.ts';
import type { History } from '../history.ts';
import { type ReadOptions, readText } from './read.ts';

export interface Batch {
  readonly history: History;
  /** The first operations were in the batch before. These are their ids in the whole stream. */
  readonly repeated: readonly number[];
  /** Add this to the id of any other operation. */
  readonly idOffset: number;
  /** How many of the first invocations and completions were in the batch before. */
  readonly repeatedEvents: number;
}

export function streamId({ repeated, idOffset }: Batch, id: number): number {
  return repeated[id] ?? id + idOffset;
}

export class Batches {
  operationCount = 0;
  private readonly options: ReadOptions;
  private lines: readonly string[] = [];
  private repeated: readonly number[] = [];

  constructor(options: ReadOptions) {
    this.options = { ...options, header: 'optional' };
  }

  /** Takes whole lines. Returns null unless each event has a line of its own. Errors: those of `readHistory`, after which nothing has changed. */
  read(more: string): Batch | null {
    const text = [...this.lines, more].join('\n');
    const history = readText(text, this.options);
    if (!history.lines || history.truncated !== null) return null;
    const { call, completion } = columnsOf(history.operations);
    const last = completion.indexOf(completion.reduce((one, other) => Math.max(one, other), absent));
    const kept = [...call.keys()].filter(id => id === last || completion[id] === absent);
    const events = kept.flatMap(id => [present(call[id]), present(completion[id])]).filter(event => event !== absent);
    const numbers = new Set(events.map(event => present(history.lines).of(event)));
    // Records that hold both a call and its return arrive in any order.
    if (numbers.size < events.length) return null;
    const idOffset = this.operationCount - this.repeated.length;
    const batch = { history, repeated: this.repeated, idOffset, repeatedEvents: this.lines.length };
    this.lines = text.split('\n').filter((_, at) => numbers.has(at + 1));
    this.repeated = kept.map(id => streamId(batch, id));
    this.operationCount = idOffset + call.length;
    return batch;
  }
}
