/**
 * Clients that predate the error code `wrong-node` can say "not the leader" only in words. This derives the code, once, when
 * their failure is recorded or an old history is read. "No leader" does not count: a node that never rejoined says that, too.
 */
import type { Completion } from '../history/event.ts';

const notLeader =
  /(not|n't|non|no longer|wrong)[ _-]?((the|a|current|raft|cluster|writable)[ _-]?)*(leader|primary|master)/i;

export function saysWrongNode(error: string): boolean {
  return notLeader.test(error);
}

export function withWrongNodeCode(completion: Completion): Completion {
  const { type, error, errorCode, value = null } = completion;
  const isPlainFailure = type === 'fail' && errorCode === undefined && value === null && typeof error === 'string';
  return isPlainFailure && saysWrongNode(error) ? { ...completion, errorCode: 'wrong-node' } : completion;
}
