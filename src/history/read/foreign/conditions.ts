/**
 * Reads the fields that make a write conditional, such as `expected_revision`, and finds the value that each requires. A revision
 * stands for the value with which an operation reported it. A condition that cannot be translated prevents a pass.
 *
 * How it can mislead: only its name tells a condition from a remark.
 */
import { canonicalJson } from '../../../base/canonical-json.ts';
import { groupBy } from '../../../base/group-by.ts';
import { isJsonObject } from '../../../base/json-object.ts';
import type { Operations } from '../../history.ts';
import type { ConditionField, Requirement } from '../../imported.ts';
import type { Operation } from '../../operation.ts';
import { anyNameOf, impliedCondition } from '../../synonyms.ts';
import { isCas, isRead, type RawOperation } from './raw-operation.ts';

const revision = '(mod|modify|modified|resource|row)?(rev|revision|ver|version|etag|generation|seq|seqno|sequence)';
const demand = '(if|onlyif|ifmatch|match|expect|expected|required?|compare|cmp|cas|cond|conditions?|preconditions?)';
const earlier = '(prev|previous|prior|old|base|parent|from)';

/** The first that matches applies. A `report` is the revision that an operation found or left. */
const kinds = Object.entries({
  report: `(new|next)?${revision}|modif(y|ied)index`,
  absent: '(only)?if(notexists?|absent|missing|nonematch)|nx|createonly|mustnotexist',
  present: '(only)?if(exists?|present)|xx|mustexist|prevexists?',
  value: `(${demand}|${earlier})+val(ue)?|ifeq(uals)?`,
  revision: `(${demand}|${earlier})+(last)?(${revision}|index)(match)?|${revision}(expected|match)|ifmatch|cas(id|token|unique)?`,
  either: `${demand}|prev|previous|old|guard|unless|ifunmodifiedsince|(pre)?condition.+`,
}).map(([kind, names]) => ({ kind, pattern: new RegExp(`^(${names})$`) }));

interface Track {
  readonly name: string;
  readonly kind: string;
  /** By event index. */
  readonly values: Map<number, unknown>;
}

export class ConditionFields {
  /** By path. Null for any other field. */
  private readonly tracks = new Map<string, Track | null>();

  observe({ others, index }: RawOperation): void {
    const visit = (name: string, value: unknown): void => {
      if (isJsonObject(value) && !/val(ue)?$/i.test(name)) {
        for (const inner in value) visit(`${name}.${inner}`, value[inner]);
        return;
      }
      if (!this.tracks.has(name)) this.tracks.set(name, trackFor(name));
      this.tracks.get(name)?.values.set(index as number, value);
    };
    for (const [name, value] of others ?? []) visit(name, value);
  }

  /** `roots` are the outermost fields, which `--ignore-field` takes. */
  conditions(operations: Operations, roots: readonly string[]): readonly ConditionField[] {
    const tracks = [...this.tracks.values()].filter(track => track !== null);
    const reports = tracks.filter(({ kind }) => kind === 'report');
    const all = reports.length < tracks.length ? [...operations].filter(({ outcome }) => outcome !== 'fail') : [];
    return tracks.flatMap(track => {
      const { name, kind } = track;
      const writes = kind === 'report' ? [] : conditionalWrites(track, all);
      if (writes.length === 0) return [];
      const sources = kind === 'revision' || kind === 'either' ? [undefined, ...reports] : [undefined];
      const best = sources
        .map(report => translated(writes, { track, report, all }))
        .reduce((one, other) => (other.required.size > one.required.size ? other : one));
      const flag = `--ignore-field ${roots.find(root => `${name}.`.startsWith(`${root}.`))}`;
      const message = `the condition in "${name}" could not be checked; record such writes as cas [from, to], or pass ${flag}`;
      return { ...best, name, flag, doubt: { code: 'field', message } };
    });
  }
}

/** The field around it may be part of the name, as in `expected.revision`. */
function trackFor(name: string): Track | null {
  const parts = name.toLowerCase().split('.');
  const endings = parts.map((_, at) =>
    parts
      .slice(at)
      .join('')
      .replaceAll(/[^a-z]/g, ''),
  );
  const [found] = endings.flatMap(ending => kinds.filter(({ pattern }) => pattern.test(ending)));
  return found ? { name, kind: found.kind, values: new Map() } : null;
}

function conditionalWrites(track: Track, all: readonly Operation[]): readonly Operation[] {
  // Go records zero values on every operation, and some stores report a revision as `cas`.
  const onReads = all.filter(({ f }) => isRead(f)).map(one => givenBy(one, track));
  if (onReads.some(given => given !== undefined) && ![...track.values.values()].some(Boolean)) return [];
  if (onReads.some(Boolean) && /cas$/i.test(track.name)) return [];
  // Other data types report their previous state under such names.
  const mayBeReport = new RegExp(earlier, 'i').test(track.name) || track.kind === 'either';
  const writes = all.filter(one => !isRead(one.f) && !isFullCas(one) && (!mayBeReport || setsValue(one.f)));
  const isOptional =
    onReads.every(given => given === undefined) && writes.some(one => givenBy(one, track) === undefined);
  return writes.filter(one => {
    const given = givenBy(one, track);
    if (given === null || given === '') return isOptional;
    if (track.kind === 'absent' || track.kind === 'present') return Boolean(given) || (given === false && mayBeReport);
    return given !== undefined && (track.kind === 'value' || (given !== -1 && given !== false));
  });
}

interface Evidence {
  readonly track: Track;
  /** Without one, conditions are compared with the values themselves. */
  readonly report: Track | undefined;
  readonly all: readonly Operation[];
}

function translated(
  writes: readonly Operation[],
  evidence: Evidence,
): Pick<ConditionField, 'required' | 'isComplete' | 'reportedIn'> {
  const { track, report, all } = evidence;
  const labelOf = (one: Operation): unknown => (report ? report.values.get(one.return) : valueAfter(one));
  const isReport = (one: Operation): boolean => one.outcome === 'ok' && labelOf(one) !== givenBy(one, track);
  const labelled = all.filter(one => (report ? isReport(one) : track.kind !== 'revision'));
  const labels = groupBy(labelled, one => textOf(one, labelOf(one)));
  const values = new Map(Array.from(labels, ([text, own]) => [text, onlyValueOf(own)]));
  // A store may have versions of keys as well as revisions of its own.
  const noun = /(?<!p)rev|ver|gen|seq|index/i.exec(track.name)?.[0] ?? '';
  const isGuess = track.kind === 'either' || (report !== undefined && !new RegExp(noun, 'i').test(report.name));
  const required = new Map<number, Requirement>();
  for (const one of writes) {
    const given = givenBy(one, track);
    const value = values.get(textOf(one, given));
    if (track.kind === 'absent' || track.kind === 'present' || given === '*') {
      if (!/^(true|false|1|\*)$/.test(String(given))) continue;
      required.set(one.id, track.kind === 'absent' || given === false ? { value: null } : {});
    } else if (given && value !== undefined) required.set(one.id, { value, isGuess });
    else if (!given || given === '0')
      required.set(one.id, { value: given === 0 || given === false ? (value ?? null) : null, isGuess: true });
    else if (track.kind === 'value') required.set(one.id, { value: given, isGuess: true });
  }
  const isComplete = required.size === writes.length && !mayHideOldRevision(required, evidence);
  return { required, isComplete, reportedIn: report?.name };
}

/** A value that is written twice has two revisions. A write that requires it must therefore name that of the write before. */
function mayHideOldRevision(required: ConditionField['required'], { track, report, all }: Evidence): boolean {
  if (!report) return false;
  const revisionOf = (one: Operation | undefined): unknown => one && report.values.get(one.return);
  const writes = all.filter(({ f }) => !isRead(f));
  const writers = groupBy(writes, one => textOf(one, valueAfter(one)));
  const ordered = writes
    .filter(({ outcome }) => outcome === 'ok')
    .toSorted((one, other) => Number(revisionOf(one)) - Number(revisionOf(other)) || one.return - other.return);
  const latest = new Map<Operation['key'], Operation>();
  for (const one of ordered) {
    const value = required.get(one.id)?.value ?? null;
    const isRepeated = value !== null && (writers.get(textOf(one, value))?.length ?? 0) > 1;
    if (isRepeated && textOf(one, revisionOf(latest.get(one.key))) !== textOf(one, givenBy(one, track))) return true;
    latest.set(one.key, one);
  }
  return false;
}

const isDelete = anyNameOf('delete');
const isUpdate = anyNameOf('put', 'write', 'delete', 'cas', 'replace');

function setsValue(f: string): boolean {
  return isUpdate(f) || impliedCondition(f)?.isGuess === false || /^update$/i.test(f);
}

function givenBy({ call, return: end }: Operation, { values }: Track): unknown {
  return values.has(call) ? values.get(call) : values.get(end);
}

function isFullCas({ f, input }: Operation): boolean {
  return isCas(f) && Array.isArray(input);
}

function valueAfter(one: Operation): unknown {
  if (isRead(one.f)) return one.output ?? null;
  if (isFullCas(one)) return (one.input as readonly unknown[])[1];
  return isDelete(one.f) ? null : one.input;
}

/** Undefined if they differ, as when versions begin again after a delete. */
function onlyValueOf(operations: readonly Operation[]): unknown {
  const values = operations.map(valueAfter);
  return new Set(values.map(value => canonicalJson(value))).size === 1 ? values[0] : undefined;
}

/** A header has as text, and in quotes, what a body has as a number. */
function textOf({ key }: Operation, label: unknown = null): string {
  return canonicalJson([key, typeof label === 'string' ? label.replace(/^"(.*)"$/, '$1') : canonicalJson(label)]);
}
