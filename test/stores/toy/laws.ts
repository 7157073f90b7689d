/**
 * The invariants of the Raft paper (figure 3), checked while a simulated cluster runs: at most one leader per term, matching
 * logs, complete leaders, and the same entry applied at an index everywhere.
 */
import type { Command } from '../../../src/stores/toy/raft/key-value.ts';
import type { Entry } from '../../../src/stores/toy/raft/persistent-state.ts';
import { RaftStore } from '../../../src/stores/toy/raft/raft-store.ts';
import type { ToyNodeOptions } from '../../../src/stores/toy/simulated.ts';

export class Laws {
  /** One sentence for each violation. */
  readonly violations: string[] = [];
  private readonly leaders = new Map<number, string>();
  private readonly nodes = new Map<string, RaftStore>();
  private readonly order: (string | undefined)[] = [];

  /** The options of a toy node that is to keep them. */
  of(id: string): Pick<ToyNodeOptions, 'observe' | 'settled'> {
    return {
      observe: (entry, index) => this.applied(id, entry, index),
      settled: program => {
        if (program instanceof RaftStore) this.settled(program, id);
      },
    };
  }

  private applied(id: string, entry: Entry<Command>, index: number): void {
    const text = JSON.stringify(entry);
    const known = (this.order[index] ??= text);
    if (known !== text) this.report(`state machine safety: ${id} applied ${text} at ${index}, another ${known}`);
  }

  private settled(node: RaftStore, id: string): void {
    this.nodes.set(id, node);
    const { raft, state } = node;
    if (raft.role !== 'leader') return;
    const leader = this.leaders.get(raft.term);
    if (leader === id) return;
    if (leader !== undefined) this.report(`election safety: ${leader} and ${id} both lead term ${raft.term}`);
    this.leaders.set(raft.term, id);
    for (let index = state.snapshot.index + 1; index < this.order.length; index++) {
      const same = index <= state.lastIndex && JSON.stringify(state.entryAt(index)) === this.order[index];
      if (!same) return this.report(`leader completeness: ${id} leads term ${raft.term} without entry ${index}`);
    }
  }

  ended(): void {
    const [first, ...others] = this.nodes.values();
    for (const other of others) if (first) this.logsMatch(first, other);
  }

  private logsMatch({ state: a }: RaftStore, { state: b }: RaftStore): void {
    let index = Math.min(a.lastIndex, b.lastIndex);
    const first = Math.max(a.snapshot.index, b.snapshot.index);
    while (index > first && a.termAt(index) !== b.termAt(index)) index--;
    for (; index > first; index--) {
      if (JSON.stringify(a.entryAt(index)) === JSON.stringify(b.entryAt(index))) continue;
      return this.report(`log matching: the logs agree later, but not at ${index}`);
    }
  }

  private report(sentence: string): void {
    if (this.violations.length < 20) this.violations.push(sentence);
  }
}
