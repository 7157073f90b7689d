/**
 * The rules for processes: a process does one operation at a time, and none after one that ended `info`.
 *
 * An operation that ended `info` may still take effect, so it stays open for ever. Its process can therefore do nothing
 * more, and its client continues under a new number. The recorder asserts these rules, and the reader refuses a file
 * that breaks them; for both, violations are returned as sentences.
 */
import type { ProcessId } from '../base/names.ts';
import type { Outcome } from './event.ts';

export class ProcessLedger {
  private readonly open = new OpenOperations();
  /** Processes that had an `info`. A run may have millions of them, so they are kept as bits, 32 in an entry. */
  private readonly retired = new Map<number, number>();
  private operations = 0;

  /** Opens an operation. Returns its id, or a sentence that says why the process may not begin one. */
  invoke(process: ProcessId): number | string {
    const before = this.open.get(process);
    if (before !== undefined) return `process ${process} invokes while its operation #${before} is still open`;
    if (this.isRetired(process)) return `process ${process} is used again after one of its operations ended "info"`;
    const id = this.operations++;
    this.open.set(process, id);
    return id;
  }

  /** Returns the open operation of a process, or a sentence that says why there is none. */
  opened(process: ProcessId): number | string {
    const id = this.open.get(process);
    if (id !== undefined) return id;
    if (this.isRetired(process)) return `process ${process} completes again after one of its operations ended "info"`;
    return `process ${process} completes, but has no open invocation`;
  }

  /** Closes the operation that `opened` returned. */
  complete(process: ProcessId, outcome: Outcome): void {
    this.open.delete(process);
    if (outcome === 'info')
      this.retired.set(Math.floor(process / 32), this.retiredNear(process) | (1 << (process & 31)));
  }

  private isRetired(process: ProcessId): boolean {
    return this.retired.size > 0 && (this.retiredNear(process) & (1 << (process & 31))) !== 0;
  }

  private retiredNear(process: ProcessId): number {
    return this.retired.get(Math.floor(process / 32)) ?? 0;
  }
}

/** A power of two. A process has the slot that the last bits of its number give. */
const slotCount = 1024;

/** Open operations by process. The slower `Map` has only processes whose slot is taken by another one. */
class OpenOperations {
  /** The process in each slot; NaN when the slot is free. */
  private readonly processes = new Float64Array(slotCount).fill(Number.NaN);
  private readonly operations = new Int32Array(slotCount);
  private readonly others = new Map<ProcessId, number>();

  get(process: ProcessId): number | undefined {
    const slot = process & (slotCount - 1);
    if (this.processes[slot] === process) return this.operations[slot];
    return this.others.size === 0 ? undefined : this.others.get(process);
  }

  /** The process must have no open operation. */
  set(process: ProcessId, id: number): void {
    const slot = process & (slotCount - 1);
    if ((process | 0) === process && Number.isNaN(this.processes[slot])) {
      this.processes[slot] = process;
      this.operations[slot] = id;
    } else this.others.set(process, id);
  }

  delete(process: ProcessId): void {
    const slot = process & (slotCount - 1);
    if (this.processes[slot] === process) this.processes[slot] = Number.NaN;
    else this.others.delete(process);
  }
}
