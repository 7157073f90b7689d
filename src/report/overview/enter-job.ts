/** Enters a job into the history of nights: which bugs its runs showed, and which they could have shown. */
import { basename } from 'node:path';
import { present } from '../../base/assert.ts';
import { groupBy } from '../../base/group-by.ts';
import { symptomOf } from '../../diagnosis/signature.ts';
import type { BugResult, NightJob, Nights, TrackedBug } from '../../journal/nights/schema.ts';
import { lastingName, resultOfReplays, type Traits, trackFile, trackFinding } from '../../journal/nights/track.ts';
import { auditNemesis } from '../../verdict/quarantine.ts';
import { appearancesOf } from '../audit/appearances.ts';
import type { JobFacts, ReadFinding, ReadRun } from '../many-runs/rows.ts';

export type Sighting = ReadFinding & { readonly run: ReadRun };

/** Returns the sightings of each bug, the clearest first. */
export function enterJob(nights: Nights, job: NightJob, facts: JobFacts): ReadonlyMap<TrackedBug, readonly Sighting[]> {
  const { runs, listed = [], states = [] } = facts;
  const all = runs.flatMap(run => run.findings.map(found => ({ ...found, run })));
  const ordered = all.toSorted((one, other) => Number(isExample(other)) - Number(isExample(one)));
  const sightings = new Map<TrackedBug, readonly Sighting[]>();
  const earlier = { ...nights, jobs: nights.jobs.slice(0, nights.jobs.indexOf(job)) };
  for (const state of states) {
    const own = listed.filter(({ name }) => name === state.name);
    const bug = trackFile(nights, own, listed);
    const seen = ordered.filter(each => each.bug === state.name);
    bug.results[job.id] = resultOfReplays(state, own, earlier);
    bug.sentences = seen[0]?.sentences ?? bug.sentences;
    sightings.set(bug, seen);
  }
  const others = ordered.filter(({ bug }) => !states.some(({ name }) => name === bug));
  for (const same of groupBy(others, each => each.partOf ?? `${each.run.about.system} ${each.signature}`).values())
    sightings.set(trackFinding(nights, traitsOf(same), [...sightings.keys()]), same);
  const bySystem = groupBy(runs, ({ about }) => lastingName(about.system));
  for (const bug of nights.bugs) {
    const own = bySystem.get(bug.system);
    if (own && !bug.file) bug.results[job.id] = resultOf(bug, sightings.get(bug) ?? [], own);
  }
  return sightings;
}

function isExample({ partOf, signature, run }: Sighting): boolean {
  return partOf?.signature === signature && basename(partOf.run) === basename(run.path);
}

function traitsOf(same: readonly Sighting[]): Traits {
  const { title, fingerprint, sentences, checker, partOf, run } = present(same[0]);
  const { needs = [], kinds = [], families = ['none'] } = partOf ?? {};
  const distinct = (pick: (each: Sighting) => string): readonly string[] => [...new Set(same.map(pick))];
  const appearances = partOf ? appearancesOf(partOf) : [];
  return {
    title,
    system: lastingName(run.about.system),
    symptoms: distinct(each => symptomIn(each.run, each)),
    fingerprint,
    trigger: needs.length > 0 ? needs : kinds,
    isTriggerConfirmed: needs.length > 0 || (kinds.length === 0 && run.tested?.scope !== undefined),
    sentences: partOf?.sentences ?? sentences,
    seenIn: {
      setups: distinct(each => setupOf(each.run)),
      workloads: distinct(each => workloadOf(each.run)),
      families,
      kinds: [...new Set(appearances.flatMap(each => [...each.kinds, ...(each.seenWith ?? [])]))],
      checker,
      lengthMs: present(Float64Array.from(same, each => lengthMs(each.run)).toSorted()[same.length >> 1]),
    },
  };
}

function resultOf(bug: TrackedBug, sightings: readonly Sighting[], runs: readonly ReadRun[]): BugResult {
  const seenIn = present(bug.seenIn);
  const seen = [...new Set(sightings.map(({ run }) => run))];
  const without = runs.filter(run => !seen.includes(run) && wouldHaveShown(bug, run));
  // Runs of the same plan differ a little in length.
  const clean = without.filter(run => setupOf(run) === auditNemesis || lengthMs(run) >= 0.9 * seenIn.lengthMs);
  const countIn = (some: readonly ReadRun[], setup: string): number =>
    some.filter(run => setupOf(run) === setup).length;
  const isFailing = sightings.some(({ status, run }) => status === 'violated' && run.exit !== 0);
  const excuse = sightings.every(({ status }) => status === 'observed') ? 'not claimed' : 'known';
  return {
    seen: seen.length,
    tested: seen.length + without.length,
    state: seen.length === 0 ? 'not seen' : isFailing ? 'failing' : excuse,
    setups: Object.fromEntries(seenIn.setups.map(each => [each, [countIn(seen, each), countIn(clean, each)]])),
  };
}

/** The episodes of an audit differ, so only those with a workload and the trigger of the bug count. */
function wouldHaveShown({ seenIn, trigger, symptoms }: TrackedBug, run: ReadRun): boolean {
  const { setups, workloads, checker } = present(seenIn);
  // Another bug with its symptom may hide it.
  if (!setups.includes(setupOf(run)) || run.findings.some(each => symptomIn(run, each) === symptoms[0])) return false;
  if (setupOf(run) !== auditNemesis) return run.decidedCheckers.includes(checker);
  return [...(run.verdict === 'pass' ? [run.tested] : []), ...(run.alongside ?? [])].some(tested => {
    const { workload = '', faults = [] } = tested?.scope ?? {};
    const tookEffect = (kind: string): boolean => faults.some(each => each.kind === kind && each.effective > 0);
    return workloads.includes(workload) && trigger.every(tookEffect);
  });
}

function symptomIn(run: ReadRun, { signature }: ReadFinding): string {
  return symptomOf({ signature, workload: workloadOf(run) });
}

function workloadOf({ about }: ReadRun): string {
  return about.workload.split(', ')[0] ?? '';
}

function setupOf({ about: { workload, nemesis } }: ReadRun): string {
  return nemesis === auditNemesis ? nemesis : `${workload}, ${nemesis}`;
}

/** A run may end before its time limit, and final reads may go on long after it. */
function lengthMs({ durationMs, timeLimitMs = Infinity }: ReadRun): number {
  return Math.min(durationMs ?? 0, timeLimitMs);
}
