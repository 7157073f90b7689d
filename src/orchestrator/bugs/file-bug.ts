/** Puts a measured cause on file: in the file of the same bug, if there is one, and otherwise in a new file. */
import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { crashKey, describeFingerprint, matchesFingerprint } from '../../base/fingerprint.ts';
import { hide } from '../../base/secrets/secrets.ts';
import { wallTime } from '../../base/time.ts';
import { loadBugs } from '../../config/bugs/read-bug.ts';
import { type BugChanges, writeBug } from '../../config/bugs/write-bug.ts';
import { type BugPlace, type Cause, symptomsOf, triggerInWords } from '../../diagnosis/known-bug.ts';
import type { BugPlan, BugRecord, Plan } from '../../run/plan.ts';
import { fieldsWith } from '../../run/plan-fields.ts';
import type { Filing } from '../../verdict/policy.ts';
import type { Measured } from './find-cause.ts';
import { isSameStore } from '../../run/bug-place.ts';

export type Notes = Partial<Pick<BugRecord, 'name' | 'reason' | 'issue' | 'owner' | 'expires'>>;

export interface Filed {
  readonly bug: BugRecord;
  readonly change: 'new' | 'corrected' | 'updated' | 'reopened';
}

export function bugsOnFile({ folder, ...place }: Filing): readonly BugRecord[] {
  return loadBugs(folder).filter(bug => isSameStore(bug, place) && (bug.case === undefined || bug.case === place.case));
}

export function fileBug(
  measured: Measured & {
    readonly title: string /** The bugs that this invocation has created. */;
    readonly recent: readonly string[];
  },
  filing: Filing,
  { name, ...notes }: Notes,
): Filed {
  const { cause, rate, extent, operations } = measured;
  const { folder, tuning, ...place }: Filing & BugPlace = filing;
  const today = wallTime().slice(0, 'yyyy-mm-dd'.length);
  const evidence = { rate, extent, operations, plan: bugPlanOf(measured.plan, tuning) };
  const bugs = bugsOnFile(filing);
  const same =
    bugs.find(bug => bug.name === name) ?? bugs.find(({ causes }) => causes.some(each => isSameBug(each, cause)));
  if (!same) {
    const what = crashKey(cause.fingerprint) === '' ? measured.title : describeFingerprint(cause.fingerprint ?? {});
    const title = `${what} ${triggerInWords(cause.trigger)}`;
    const fields: BugChanges = {
      title,
      status: 'open',
      ...notes,
      found: today,
      ...place,
      causes: [cause],
      ...evidence,
    };
    // A rare failure may only now have shown without a fault that it seemed to need.
    const hasty = bugs.find(
      bug => measured.recent.includes(bug.name) && bug.causes.every(each => isWiderThan(cause, each)),
    );
    const isNamedByUser = hasty?.causes.every(each => nameOf(each) !== hasty.name);
    const file = hasty && isNamedByUser ? hasty.file : freeFile(folder, name ?? nameOf(cause));
    if (hasty) renameSync(hasty.file, file);
    return { bug: writeBug(file, fields), change: hasty ? 'corrected' : 'new' };
  }
  const twin = same.causes.find(each => hasSameTrigger(each, cause) && hasSameFingerprint(each, cause));
  const symptoms = [...new Set([...(twin?.symptoms ?? []), ...cause.symptoms])];
  const bug = writeBug(same.file, {
    status: 'open',
    ...((same.expires ?? today) < today && { expires: undefined }),
    ...notes,
    causes: twin ? same.causes.map(each => (each === twin ? { ...twin, symptoms } : each)) : [...same.causes, cause],
    ...((twin !== undefined || same.status === 'fixed') && { ...evidence, extent: { ...same.extent, ...extent } }),
  });
  return { bug, change: same.status === 'fixed' ? 'reopened' : 'updated' };
}

export function bugPlanOf(plan: Plan, tuning: BugPlan['tuning'] = {}): BugPlan {
  const { claims: _claims, thresholds: _thresholds, ...load } = fieldsWith(plan, 'saved', 'promise');
  return { nodes: plan.nodes.length, ...(Object.keys(tuning).length > 0 && { tuning }), ...load };
}

/** A crash that says where it happened is one bug, whatever leads to it. */
function isSameBug(one: Cause, other: Cause): boolean {
  if (one.fingerprint?.frames) return crashKey(one.fingerprint) === crashKey(other.fingerprint);
  const areRelated = symptomsOf(one).some(symptom => symptomsOf(other).includes(symptom));
  return areRelated && hasSameTrigger(one, other) && hasSameFingerprint(one, other);
}

function isWiderThan(wide: Cause, narrow: Cause): boolean {
  const hasSymptoms = narrow.symptoms.every(symptom => symptomsOf(wide).includes(symptom));
  return hasSymptoms && hasSameFingerprint(wide, narrow) && wide.trigger.every(kind => narrow.trigger.includes(kind));
}

function hasSameTrigger(one: Cause, other: Cause): boolean {
  return one.trigger.toSorted().join() === other.trigger.toSorted().join();
}

function hasSameFingerprint(known: Cause, seen: Cause): boolean {
  return matchesFingerprint({ known: known.fingerprint, seen: seen.fingerprint });
}

/** `lost-write-after-kill`, `crash-in-renew-lease`. It depends on the cause alone, so that shards agree on it. */
function nameOf({ symptoms: [symptom], trigger, fingerprint = {} }: Cause): string {
  const [frame] = fingerprint.frames ?? [];
  const what = crashKey(fingerprint) === '' ? symptom : 'crash';
  const words = frame
    ? `crash in ${frame.split('/').at(-1)}`
    : `${what} ${triggerInWords(trigger)} ${describeFingerprint(fingerprint)}`;
  return (
    hide(words)
      .toLowerCase()
      .slice(0, 60)
      .match(/[a-z\d]+/g) ?? []
  ).join('-');
}

function freeFile(folder: string, name: string): string {
  for (let number = 1; ; number++) {
    const stem = join(folder, number === 1 ? name : `${name}-${number}`);
    if (!existsSync(`${stem}.yaml`) && !existsSync(`${stem}.yml`)) return `${stem}.yaml`;
  }
}
