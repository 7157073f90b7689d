/**
 * The log of one Raft node as a follower sees it: how it is made to agree with that of the leader, and how much of it is committed and applied.
 *
 * With a bug, committed entries may be replaced. The state machine then follows the log, so that clients can see what was lost.
 */
import type { BugName } from '../bugs.ts';
import type { AppendEntries } from './messages.ts';
import type { Entry, PersistentState, Snapshot } from './persistent-state.ts';

export interface StateMachine<C> {
  /** Called with each committed entry, once and in order. */
  apply(entry: Entry<C>, index: number): void;
  /** Everything that was applied, as JSON. */
  save(): unknown;
  /** Takes what `save` has returned on any node, or null for the empty state. */
  restore(saved: unknown): void;
}

export interface ReplicatedLogOptions<C> {
  readonly state: PersistentState<C>;
  readonly machine: StateMachine<C>;
  readonly bugs: ReadonlySet<BugName>;
  readonly log: (text: string) => void;
}

export class ReplicatedLog<C> {
  /** Everything up to here is applied, too. */
  commitIndex = 0;
  private readonly options: ReplicatedLogOptions<C>;
  private readonly state: PersistentState<C>;

  constructor(options: ReplicatedLogOptions<C>) {
    this.options = options;
    this.state = options.state;
    this.restoreSnapshot();
  }

  /** Null when the logs agree before the new entries; otherwise the index where the leader should try next (5.3). */
  disagreement({ previousIndex, previousTerm }: AppendEntries<C>): number | null {
    const { state } = this;
    if (this.holds(previousIndex, previousTerm)) return null;
    if (previousIndex > state.lastIndex) return state.lastIndex + 1;
    const term = state.termAt(previousIndex);
    let index = previousIndex;
    while (index > state.snapshot.index + 1 && state.termAt(index - 1) === term) index--;
    return index;
  }

  /** Only a conflict truncates the log. A late message that repeats old entries must not remove those after them. */
  adopt({ previousIndex, entries }: AppendEntries<C>): void {
    const first = previousIndex + 1;
    const isNew = ({ term }: Entry<C>, offset: number): boolean =>
      first + offset > this.state.snapshot.index && !this.holds(first + offset, term);
    const known = entries.findIndex(isNew);
    if (known !== -1) this.replaceFrom(first + known, entries.slice(known));
  }

  replaceFrom(from: number, entries: readonly Entry<C>[]): void {
    const { state } = this;
    if (from <= state.lastIndex) this.options.log(`discards ${state.lastIndex - from + 1} entries of its log`);
    state.replaceFrom(from, entries);
    if (from > this.commitIndex) return;
    this.restoreSnapshot();
    this.commitUpTo(from - 1);
  }

  /** A log that has the last entry of the snapshot is kept, because the entries after it may have been acknowledged (7). */
  install(snapshot: Snapshot): void {
    // BUG old-snapshot: a snapshot that comes late, or twice, undoes the entries that were applied after it.
    if (snapshot.index < this.commitIndex && this.options.bugs.has('old-snapshot'))
      this.options.machine.restore(snapshot.saved);
    if (this.holds(snapshot.index, snapshot.term)) return this.commitUpTo(snapshot.index);
    this.options.log(`installs a snapshot of ${snapshot.index} entries`);
    this.state.install(snapshot);
    this.restoreSnapshot();
  }

  /** A snapshot of everything that is committed. */
  snapshot(): Snapshot {
    return { index: this.commitIndex, term: this.state.termAt(this.commitIndex), saved: this.options.machine.save() };
  }

  commitUpTo(index: number): void {
    while (this.commitIndex < index) {
      this.commitIndex++;
      this.options.machine.apply(this.state.entryAt(this.commitIndex), this.commitIndex);
    }
  }

  /** What a snapshot covers is committed, and so the same in every log. */
  private holds(index: number, term: number): boolean {
    const { state } = this;
    return index < state.snapshot.index || (index <= state.lastIndex && state.termAt(index) === term);
  }

  private restoreSnapshot(): void {
    this.commitIndex = this.state.snapshot.index;
    this.options.machine.restore(this.state.snapshot.saved);
  }
}
