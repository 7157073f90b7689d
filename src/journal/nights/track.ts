/**
 * Recognises the bugs of a job among those of earlier nights, and adds those that are new.
 *
 * How it can mislead: until they are accepted, two bugs with one symptom are one if their fault families overlap.
 */
import { createHash } from 'node:crypto';
import { present } from '../../base/assert.ts';
import { crashKey } from '../../base/fingerprint.ts';
import type { BugState, ListedBug } from '../bugs.ts';
import type { BugResult, Nights, TrackedBug } from './schema.ts';

type SeenIn = NonNullable<TrackedBug['seenIn']>;
export type Traits = Omit<TrackedBug, 'id' | 'results' | 'file'> & { readonly seenIn: SeenIn };

export function shortId(...parts: readonly unknown[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 8);
}

/** Without what changes from build to build: tags, digests, versions and the folders of absolute paths. */
export function lastingName(system: string): string {
  return system.replaceAll(/ (version|image)=\S+|(@sha256)?:[^\s/]+(?!\S)|(?<!\S)\/\S*\//g, '');
}

/** For a finding that resembles no bug on file. `taken` are the bugs of the job's other findings. */
export function trackFinding({ bugs }: Nights, found: Traits, taken: readonly TrackedBug[]): TrackedBug {
  const alike = bugs.filter(bug => !taken.includes(bug) && isSameBug(bug, found));
  const known = alike.find(({ symptoms }) => symptoms[0] === found.symptoms[0]) ?? alike[0];
  if (!known) return added(bugs, found);
  const before = present(known.seenIn);
  const all = (field: 'setups' | 'workloads' | 'families' | 'kinds'): readonly string[] => [
    ...new Set([...before[field], ...found.seenIn[field]]),
  ];
  known.seenIn = {
    setups: all('setups'),
    workloads: all('workloads'),
    families: all('families'),
    kinds: all('kinds'),
    checker: before.checker,
    lengthMs: Math.max(before.lengthMs, found.seenIn.lengthMs),
  };
  known.symptoms = [...new Set([...known.symptoms, ...found.symptoms])];
  known.sentences = found.sentences;
  if (found.isTriggerConfirmed || !known.isTriggerConfirmed) known.trigger = found.trigger;
  known.isTriggerConfirmed ||= found.isTriggerConfirmed;
  return known;
}

function isSameBug({ system, symptoms, fingerprint, seenIn }: TrackedBug, found: Traits): boolean {
  if (!seenIn || system !== found.system || !symptoms.includes(found.symptoms[0] ?? '')) return false;
  if (crashKey(fingerprint) !== crashKey(found.fingerprint)) return false;
  if (fingerprint?.message ?? fingerprint?.frames) return true;
  return seenIn.families.includes('none') || found.seenIn.families.some(each => seenIn.families.includes(each));
}

/** `own` has the causes of one bug file, and `all` those of every file. A renamed bug is known by its plans. */
export function trackFile({ bugs }: Nights, own: readonly ListedBug[], all: readonly ListedBug[]): TrackedBug {
  const { name, title, status, owner, issue, cause } = present(own[0]);
  const plans = own.map(({ plan }) => plan);
  const rate = Math.max(...own.map(each => each.rate.failed / each.rate.runs));
  const causes = own.flatMap(each => each.cause ?? []);
  const file = { name, plans, causes, isClosed: status === 'fixed', rate, owner, issue };
  const fields = { title, file, symptoms: [], trigger: [], ...cause, isTriggerConfirmed: true };
  const unlisted = bugs.filter(bug => !all.some(each => each.name === bug.file?.name));
  const known =
    bugs.find(bug => bug.file?.name === name) ??
    unlisted.find(bug => bug.file?.plans.some(plan => plans.includes(plan)));
  return known ? Object.assign(known, fields) : added(bugs, { ...fields, system: '', sentences: [] });
}

function added(bugs: TrackedBug[], fields: Omit<TrackedBug, 'id' | 'results'>): TrackedBug {
  let id = shortId(fields.file?.name ?? [fields.system, fields.symptoms[0], crashKey(fields.fingerprint)]);
  const ids = new Set(bugs.map(bug => bug.id));
  while (ids.has(id)) id = shortId(id);
  const bug = { ...fields, id, results: {} };
  bugs.push(bug);
  return bug;
}

/** One plan of a bug on file, with its clean replays when the job ended. */
export type Replayed = ListedBug & Pick<BugState, 'clean' | 'needed'>;

/** A job on a new machine knows no earlier replays, so they add up here. `earlier` has the jobs before it. */
export function resultOfReplays(
  { state, seen, replays }: BugState,
  own: readonly Replayed[],
  earlier: Nights,
): BugResult {
  const totals = own.map(({ plan, clean, cleanBefore, needed }) => {
    const missing = seen > 0 ? 0 : Math.max(0, cleanReplaysOf(plan, earlier) - cleanBefore);
    return { plan, clean: clean + missing, needed };
  });
  return { seen, tested: state === 'not replayed' ? 0 : Math.max(seen, replays), state, replays: totals };
}

export function cleanReplaysOf(plan: string, { jobs, bugs }: Nights): number {
  const owners = bugs.filter(({ file }) => file?.plans.includes(plan));
  const all = jobs.flatMap(({ id }) => owners.flatMap(({ results }) => results[id]?.replays ?? []));
  return all.findLast(each => each.plan === plan)?.clean ?? 0;
}
