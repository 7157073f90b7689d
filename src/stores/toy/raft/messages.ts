/** The messages between Raft nodes. Any of them may be lost, duplicated, delayed and reordered. */
import type { Entry, Snapshot } from './persistent-state.ts';

/** Asks for a vote. A preliminary request only asks whether the node would vote, and changes nothing. */
export interface RequestVote {
  readonly type: 'request_vote';
  /** In a preliminary request, the term that the candidate would start. */
  readonly term: number;
  readonly preliminary: boolean;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface Vote {
  readonly type: 'vote';
  /** The current term of the voter. */
  readonly term: number;
  /** The term of the request. */
  readonly ballot: number;
  readonly preliminary: boolean;
  readonly granted: boolean;
}

/** Replicates entries. Without entries it is the heartbeat of the leader. */
export interface AppendEntries<C> {
  readonly type: 'append_entries';
  readonly term: number;
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly entries: readonly Entry<C>[];
  readonly commitIndex: number;
  /** By the clock of the leader. */
  readonly sentMs: number;
}

/** For a follower that is far behind. It is answered like `AppendEntries`. */
export interface InstallSnapshot {
  readonly type: 'install_snapshot';
  readonly term: number;
  readonly snapshot: Snapshot;
  readonly sentMs: number;
}

export interface AppendReply {
  readonly type: 'append_reply';
  readonly term: number;
  readonly ok: boolean;
  /** If `ok`, the logs agree up to this entry. Otherwise, the entry from which the leader should try again. */
  readonly index: number;
  /** That of the message which is answered. The lease of the leader counts from there. */
  readonly sentMs: number;
}

export type RaftMessage<C> = RequestVote | Vote | AppendEntries<C> | InstallSnapshot | AppendReply;
