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

type Pair = Record<'known' | 'seen', Fingerprint | undefined>;

/**
 * Whether `seen` may be the bug that `known` describes. A crash matches only the same crash, and a crash state must lose every known call.
 * Any of the held functions may be the cause, so one in common suffices. A bug that needs no hold may show during one.
 */
export function matchesFingerprint({ known = {}, seen = {} }: Pair): boolean {
  const hasLost = known.lost?.every(call => seen.lost?.includes(call)) ?? seen.lost === undefined;
  const hasHeld = known.held?.some(name => seen.held?.includes(name)) ?? true;
  const common = commonCrash(known, seen);
  return hasLost && hasHeld && common !== null && common.message === known.message;
}

/**
 * What two runs of one plan have in common: the words of the error that stay, and the calls that both lost. Null if they differ in more.
 * Plain words cannot be told from data by their form, so only this shows that they vary.
 */
export function commonFingerprint({ known = {}, seen = {} }: Pair): Fingerprint | null {
  const crash = commonCrash(known, seen);
  const lost = known.lost?.filter(call => seen.lost?.includes(call));
  const common = crash && { ...crash, ...(lost && { lost }) };
  return common && lost?.length !== 0 && matchesFingerprint({ known: common, seen }) ? common : null;
}

/** The first word names the error, and the condition of an assertion is source code, so neither varies. */
function commonCrash(known: Fingerprint, seen: Fingerprint): Fingerprint | null {
  if (crashKey(known) === crashKey(seen)) return known;
  const isSamePlace = crashKey({ ...known, message: '' }) === crashKey({ ...seen, message: '' });
  if (!isSamePlace || !known.message || !seen.message || /^assertion failed: /i.test(known.message)) return null;
  const word = /[\p{L}#_-]+/gu;
  if (known.message.replace(word, '#') !== seen.message.replace(word, '#')) return null;
  const theirs = seen.message.match(word) ?? [];
  let at = 0;
  const message = known.message.replace(word, own => (own === theirs[at++] ? own : '#'));
  const kept = message.match(word)?.filter(each => each !== '#') ?? [];
  const [first, ...others] = theirs.filter(each => each !== '#');
  const isMostlyKept = known.frames ? 2 * kept.length > others.length : 3 * kept.length >= 2 * (others.length + 1);
  return isMostlyKept && kept[0] === first ? { ...known, message } : null;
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
  return crashKey(fingerprint) ? `${title}: ${describeFingerprint(fingerprint)}` : title;
}

/** `KeyError: # in rebuild_index`, for titles and lists. */
export function describeFingerprint({ exit, message, frames, lost, held }: Fingerprint): string {
  const firstOf = (all: readonly string[]): string => `${all[0]}${all.length > 1 ? ` and ${all.length - 1} more` : ''}`;
  const crash = [message ?? exit, frames?.[0]].filter(Boolean).join(' in ');
  return [crash, lost && `lost ${firstOf(lost)}`, held && `held at ${firstOf(held)}`].filter(Boolean).join(', ');
}
