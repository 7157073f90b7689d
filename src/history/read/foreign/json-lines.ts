/**
 * Finds operations in the JSON Lines of other tools: objects with the members that `raw-operation.ts` lists, and any
 * others.
 */
import type { Malformed } from '../../malformed.ts';
import type { Block } from '../blocks.ts';
import { FastLines } from '../json-lines/fast-lines.ts';
import { Lines } from '../json-lines/lines.ts';
import type { OperationSource } from './foreign.ts';
import type { ForeignOperations } from './operations.ts';
import { MemberNames, type RawOperation, rawOperation } from './raw-operation.ts';

/** Types of our own events that are not operations. A file without a header may have them. */
const otherEvents: readonly unknown[] = ['fault', 'phase', 'replica', 'role', 'liveness'];

export class JsonLines implements OperationSource {
  lost: string | null = null;
  private readonly lines = new Lines();
  private readonly fastLines: FastLines;
  private readonly operations: ForeignOperations;
  private readonly names = new MemberNames();

  /** Gives most lines to `operations` directly, which is faster than returning them from `next`. */
  constructor(operations: ForeignOperations) {
    this.operations = operations;
    this.fastLines = new FastLines(operations.columns);
  }

  feed(block: Block): void {
    this.lines.feed(block);
  }

  next(): RawOperation | null {
    const { lines, names, fastLines } = this;
    while (fastLines.read(lines) && this.operations.takeRow(fastLines.row, fastLines)) lines.pass(fastLines.at);
    if (!lines.next()) return null;
    const object = lines.object();
    if (object === null) {
      this.lost = 'the last line is truncated and was skipped';
      return null;
    }
    const members: unknown[] = [];
    if (otherEvents.includes(object['type'])) {
      const { index, time, ...event } = object;
      members[names.idOf('index')] = index;
      members[names.idOf('time')] = time;
      members[names.idOf('ordeal/event')] = event;
    } else {
      for (const name in object) {
        const id = names.idOf(name);
        if (id >= 0) members[id] = object[name];
      }
    }
    return rawOperation(lines.number, members);
  }

  placeOf(error: Malformed): { readonly line: number; readonly column: number } {
    return this.lines.placeOf(error);
  }
}
