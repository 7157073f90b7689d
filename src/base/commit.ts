/** The commit under test. A command tests one, so every run directory and journal of this process names the same. */

export interface Commit {
  /** Its hash, or what `--commit` says. */
  readonly commit?: string | undefined;
  readonly subject?: string | undefined;
  /** Whether tracked files differed from it. */
  readonly isDirty?: boolean | undefined;
}

let current: Commit = {};

export function setCommitUnderTest(commit: Commit): void {
  current = commit;
}

export function commitUnderTest(): Commit {
  return current;
}

export function shortCommit(commit: string): string {
  return /^[\da-f]{40,}$/.test(commit) ? commit.slice(0, 8) : commit;
}

/** `3f2a91c0 "Batch the log", with uncommitted changes`. Empty without a commit. */
export function commitInWords({ commit, subject, isDirty }: Commit): string {
  if (commit === undefined) return '';
  return `${shortCommit(commit)}${subject ? ` "${subject}"` : ''}${isDirty ? ', with uncommitted changes' : ''}`;
}
