/**
 * Reads the fields that make a write conditional, such as `expected_revision`, and finds the value that each requires. A revision
 * stands for the value with which an operation reported it. A field whose name demands something prevents a pass unless
 * it can be checked. Any other may be a mere report, and matters only where the history contradicts it.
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
import { resolveRevisions, type Versioned } from './revisions.ts';
import { isDescriptive } from './suspected-fields.ts';

const revision = '(mod|modify|modified|resource|row)?(rev|revision|ver|version|etag|generation|seq|seqno|sequence)';
const demand = '(if|onlyif|ifmatch|match|expect|expected|required?|compare|cmp|cas|cond|conditions?|preconditions?)';
const earlier = '(prev|previous|prior|old|from)';

/** The first that matches applies. A `report` is the revision that an operation found or left. */
const kinds = Object.entries({
  report: `(new|next)?${revision}|modif(y|ied)index`,
  absent: '(only)?if(notexists?|absent|missing|nonematch)|nx|(no|forbid)overwrite|createonly|mustnotexist',
  present: '(only)?if(exists?|present)|xx|mustexist|prevexists?',
  value: `(${demand}|${earlier}|when|where|base|parent)+val(ue)?|ifeq(uals)?`,
  revision: `(${demand}|${earlier}|when|where)+(last)?(${revision}|index)(match(es)?|eq(uals)?|is)?|${revision}(expected|match)|ifmatch|cas(id|token|unique)?`,
  either: `${demand}|prev|previous|old|guard|unless|ifunmodifiedsince|(pre)?condition.+`,
}).map(([kind, names]) => ({ kind, pattern: new RegExp(`^(${names})$`) }));

interface Track {
  readonly name: string;
  readonly kind: string;
  /** By event index. */
  readonly values: Map<number, unknown>;
}

export class ConditionFields {
  /** By path. Null for a field that says nothing about conditions or outcomes. */
  private readonly tracks = new Map<string, Track | null>();

  observe({ others, index, type }: RawOperation, f: unknown): void {
    const visit = (name: string, value: unknown): void => {
      if (/(mode|flags?|options?)$/i.test(name) && /^[nx]x$/i.test(String(value)))
        return visit(`${name}.${String(value)}`, true);
      if (/(^|\.)(allow_?)?overwrite$/i.test(name) && value === false) return visit(`${name}.noOverwrite`, true);
      const track = this.trackOf(name);
      const parts = isJsonObject(value) && track?.kind !== 'value' ? Object.entries(value) : [];
      const isData =
        track?.kind === 'either' && !parts.some(([inner]) => isCondition(this.trackOf(`${name}.${inner}`)));
      if (parts.length > 0 && !isData) for (const [inner, part] of parts) visit(`${name}.${inner}`, part);
      else if (track?.kind !== 'unread' || (type === 'ok' && !isRead(f))) track?.values.set(index as number, value);
    };
    for (const [name, value] of others ?? []) visit(name, value);
  }

  private trackOf(name: string): Track | null {
    if (!this.tracks.has(name)) this.tracks.set(name, trackFor(name));
    return this.tracks.get(name) ?? null;
  }

  /** The unread fields in which acknowledged writes differ. Any of them may tell a refusal from a success. */
  responses(operations: Operations, roots: readonly string[]): readonly string[] {
    const tracks = [...this.tracks.values()].filter(track => track !== null);
    const demanded = new Set(tracks.map(({ name }) => demandedBy(name)));
    const unread = tracks.filter(({ kind, name }) => kind === 'unread' && !demanded.has(wordsOf(name)));
    if (unread.length === 0 || !(tracks.some(isCondition) || operations.functions.some(impliedCondition))) return [];
    const writes = [...operations].filter(({ f, outcome }) => outcome === 'ok' && !isRead(f));
    return unread
      .filter(({ values }) => new Set(writes.map(one => textOf(values.get(one.return)))).size > 1)
      .map(({ name }) => rootOf(name, roots));
  }

  /** `roots` are the outermost fields, which `--ignore-field` takes. */
  conditions(operations: Operations, roots: readonly string[]): readonly ConditionField[] {
    const tracks = [...this.tracks.values()].filter(track => track !== null);
    const reports = tracks.filter(({ kind }) => kind === 'report' || kind === 'related');
    const mayHaveAny = reports.length > 0 || tracks.some(isCondition);
    const all = mayHaveAny ? [...operations].filter(({ outcome }) => outcome !== 'fail') : [];
    const sent = tracks.flatMap(track => (track.kind === 'report' ? sentRevisions(track, all) : []));
    return [...tracks.filter(isCondition), ...sent].flatMap(track => {
      const { name, kind } = track;
      const writes = conditionalWrites(track, all);
      if (writes.length === 0) return [];
      const sources = ['revision', 'related', 'either'].includes(kind) ? reports.filter(one => one !== track) : [];
      const demanded = tracks.filter(one => wordsOf(one.name) === demandedBy(name));
      const { fit, ...best } = [...sources, ...(kind === 'either' ? demanded : []), undefined]
        .map(report => translated(writes, { track, report, all }))
        .reduce((one, other) => (other.fit > one.fit ? other : one));
      if (fit === 0 && best.isComplete && mayBeReport(track)) return [];
      const flag = `--ignore-field ${rootOf(name, roots)}`;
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
  if (!found && demandedBy(name) !== undefined) return { name, kind: 'either', values: new Map() };
  // CouchDB takes a condition under the name with which it reports a revision.
  if (parts.at(-1) === '_rev') return { name, kind: 'related', values: new Map() };
  const isRelated = /revision|version|etag|generation|(?<!p)rev$/.test(endings[0] ?? '');
  if (!found && isDescriptive(name) && !/(code|status|msg|message|note|exception)$/i.test(name)) return null;
  return { name, kind: found?.kind ?? (isRelated ? 'related' : 'unread'), values: new Map() };
}

/** The field that a name such as `expected_epoch` or `ifHashMatch` is about. A test may also note the response that it expects. */
function demandedBy(name: string): string | undefined {
  const noun = /^(?:only )?(?:if|expect|expected) (.+?)(?: match(?:es)?| equals?| is)?$/.exec(wordsOf(name))?.[1];
  const isResponse = /^(status|code|result|outcome|output|response|error|ok|success|fail|latency|duration)/;
  return noun === undefined || isResponse.test(noun) ? undefined : noun;
}

function wordsOf(name: string): string {
  const words = name.replace(/^.*\./, '').match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? [];
  return words.join(' ').toLowerCase();
}

/** A write may send one revision and get another in the same field, as with the `resourceVersion` of Kubernetes. */
function sentRevisions({ name, values }: Track, all: readonly Operation[]): readonly Track[] {
  const writes = all.filter(({ f, call }) => !isRead(f) && Boolean(values.get(call)));
  const differs = writes.some(one => values.has(one.return) && values.get(one.return) !== values.get(one.call));
  return differs
    ? [{ name, kind: 'related', values: new Map(writes.map(({ call }) => [call, values.get(call)])) }]
    : [];
}

function rootOf(name: string, roots: readonly string[]): string {
  return roots.find(root => `${name}.`.startsWith(`${root}.`)) ?? name;
}

function isCondition(track: Track | null): boolean {
  return track !== null && track.kind !== 'report' && track.kind !== 'unread';
}

function mayBeReport({ kind, name }: Track): boolean {
  return (kind === 'related' || new RegExp(earlier, 'i').test(name)) && !/^(if|expect)/i.test(name);
}

function conditionalWrites(track: Track, all: readonly Operation[]): readonly Operation[] {
  // Go records zero values on every operation, and some stores report a revision as `cas`.
  const onReads = all.filter(({ f }) => isRead(f)).map(one => givenBy(one, track));
  if (onReads.some(given => given !== undefined) && ![...track.values.values()].some(Boolean)) return [];
  if (onReads.some(Boolean) && (track.kind === 'related' || /cas$/i.test(track.name))) return [];
  // Other data types report their previous state under such names.
  const isVague = mayBeReport(track) || track.kind === 'either';
  const writes = all.filter(one => !isRead(one.f) && !isFullCas(one) && (!isVague || setsValue(one.f)));
  const isOptional =
    onReads.every(given => given === undefined) && writes.some(one => givenBy(one, track) === undefined);
  return writes.filter(one => {
    const given = givenBy(one, track);
    if (track.kind === 'present' && isDelete(one.f)) return false;
    if (/^expect(ed)?$/.test(track.name) && (given === 'ok' || given === 'success')) return false;
    if (given === null || given === '') return isOptional;
    if (track.kind === 'absent' || track.kind === 'present') return Boolean(given) || (given === false && isVague);
    return given !== undefined && (track.kind === 'value' || (given !== -1 && given !== false));
  });
}

interface Evidence {
  readonly track: Track;
  /** Without one, conditions are compared with the values themselves. */
  readonly report: Track | undefined;
  readonly all: readonly Operation[];
}

/** `fit` is the number of conditions that the evidence explains. */
function translated(
  writes: readonly Operation[],
  { track, report, all }: Evidence,
): Pick<ConditionField, 'required' | 'isComplete' | 'reportedIn'> & { readonly fit: number } {
  const { kind, name } = track;
  const stored = new Map(report ? [] : all.map(one => [textOf(valueAfter(one)), valueAfter(one)]));
  const required = new Map<number, Requirement>();
  const expected = new Map<number, string | undefined>();
  for (const one of writes) {
    const given = givenBy(one, track);
    const value = kind === 'value' || kind === 'either' ? stored.get(textOf(given)) : undefined;
    if ((kind === 'absent' || kind === 'present' || given === '*') && /^(true|false|1|\*)$/.test(String(given)))
      required.set(one.id, kind === 'absent' || given === false ? { value: null } : {});
    else if (given && value !== undefined) required.set(one.id, { value, isGuess: kind === 'either' });
    else if (given && given !== '0' && kind !== 'value') expected.set(one.id, textOf(given));
    else required.set(one.id, { value: given && given !== '0' ? given : (value ?? null), isGuess: true });
  }
  const versioned = (one: Operation): Versioned => {
    const [own, reported] = [expected.get(one.id), textOf(report?.values.get(one.return))];
    const isReport = one.outcome === 'ok' && (reported !== own || mayBeReport(track));
    return {
      ...one,
      isWrite: !isRead(one.f),
      value: valueAfter(one),
      expected: own,
      reported: isReport ? reported : undefined,
    };
  };
  const isConditional = ({ id, f }: Operation): unknown => expected.has(id) || required.has(id) || impliedCondition(f);
  const applied = all.filter(one => !(isDeclined(one) && isConditional(one)));
  const keys = Array.from(groupBy(applied, ({ key }) => key).values(), own => own.map(versioned));
  const resolved = keys.flatMap(own => [...resolveRevisions(own)]);
  // A store may have versions of keys as well as revisions of its own.
  const noun = /(?<!p)rev|ver|gen|seq|index/i.exec(name)?.[0] ?? '';
  const isAlike = new RegExp(noun, 'i').test(report?.name ?? '');
  const known = resolved.filter(({ isReported }) => isReported);
  const isReused = kind === 'revision' && resolved.some(one => one.isReused);
  const isOwn = keys.flat().some(one => one.expected !== undefined && one.expected === one.reported);
  const isUnrelated =
    !isAlike && (name.includes('.') || resolved.filter(one => !one.isReported && !one.follows).length > known.length);
  if (mayBeReport(track) && kind !== 'value' && (isOwn || isUnrelated || (kind === 'related' && known.length === 0)))
    return { required: new Map(), isComplete: isOwn || !isReused, reportedIn: undefined, fit: 0 };
  const fit = required.size + known.length;
  for (const { id, value } of known)
    if (value !== undefined) required.set(id, { value, isGuess: kind !== 'revision' || !isAlike });
  const isComplete = (mayBeReport(track) && !isReused ? known : resolved).every(({ follows }) => follows && report);
  // Every conditional write is listed, because its response may be a refusal.
  for (const id of expected.keys()) if (!required.has(id)) required.set(id, { isUnknown: true });
  return { required, isComplete, reportedIn: report?.name, fit };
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

function isDeclined({ input, output }: Operation): boolean {
  return (output === false || output === 0) && output !== input;
}

/** A header has as text, and in quotes, what a body has as a number. */
function textOf(label: unknown = null): string | undefined {
  if (label === null) return undefined;
  return typeof label === 'string' ? label.replace(/^"(.*)"$/, '$1') : canonicalJson(label);
}
