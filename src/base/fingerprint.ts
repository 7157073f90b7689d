/**
 * What tells a bug from others with the same symptom. Users commit fingerprints, so they hold no line number, address, node name or
 * value, and a change to how they are derived makes known bugs look new.
 *
 * How it can mislead: crashes that print nothing differ only in how they exit, and two bugs that end in one assertion look alike.
 */

export interface Fingerprint {
  /** `code 2` or `SIGSEGV`. Missing for a child process, whose exit only its parent sees. */
  readonly exit?: string;
  /** The error of a crash, with `#` for each variable part. */
  readonly message?: string;
  /** The store's innermost functions in the stack trace of a crash. */
  readonly frames?: readonly string[];
  /** The calls that a crash state lost, the likeliest cause first: `rename snap/#.db to db`. */
  readonly lost?: readonly string[];
  /** The functions at which threads were held. Shrinking narrows them to one. */
  readonly held?: readonly string[];
}

/**
 * Whether `seen` may be the bug that `known` describes. A crash matches only the same crash. Of lost calls and held functions, any may
 * be the cause, so one in common suffices. A bug that needs no hold may show during one, but only a known lost call explains a crash state.
 */
export function matchesFingerprint({
  known = {},
  seen = {},
}: Record<'known' | 'seen', Fingerprint | undefined>): boolean {
  const shares = (field: 'lost' | 'held'): boolean => known[field]?.some(each => seen[field]?.includes(each)) ?? true;
  if (seen.lost && !known.lost) return false;
  return crashKey(known) === crashKey(seen) && shares('lost') && shares('held');
}

/**
 * The same for two sightings of a crash, and empty if there was none. With a stack trace the exit adds nothing, and it changes with the
 * script or supervisor that starts the store.
 */
export function crashKey({ exit, message, frames }: Fingerprint = {}): string {
  return [frames ? undefined : exit, message, ...(frames ?? [])].filter(part => part !== undefined).join('\n');
}

/** Crashes share their title, so a list of findings adds what each one printed. */
export function distinctTitle(found: {
  readonly title: string;
  readonly fingerprint?: Fingerprint | undefined;
}): string {
  const { title, fingerprint = {} } = found;
  return crashKey(fingerprint) ? `${title} (${describeFingerprint(fingerprint)})` : title;
}

/** `KeyError: # in rebuild_index`, for titles and lists. */
export function describeFingerprint({ exit, message, frames, lost, held }: Fingerprint): string {
  const firstOf = (all: readonly string[]): string => `${all[0]}${all.length > 1 ? ` and ${all.length - 1} more` : ''}`;
  const crash = [message ?? exit, frames?.[0]].filter(Boolean).join(' in ');
  return [crash, lost && `lost ${firstOf(lost)}`, held && `held at ${firstOf(held)}`].filter(Boolean).join(', ');
}
