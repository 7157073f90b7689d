/**
 * Finds unread fields whose values behave like keys or like times, whatever they are called.
 *
 * Merging two keys can hide a violation, and so can ignoring a clock that contradicts the lines. A name can only clear a field:
 * by its values alone, the host that served a request looks like a key.
 */
import { groupBy } from '../../../base/group-by.ts';
import { isJsonObject } from '../../../base/json-object.ts';
import { columnsOf, outcomeCodes } from '../../columns/columns.ts';
import type { Operations } from '../../history.ts';
import type { Doubt, SuspectedField } from '../../imported.ts';
import type { RawOperation } from './raw-operation.ts';

/** Names that say who sent a request, when, where to, or how it went. */
const descriptive = new RegExp(
  `^(${[
    '(client|worker|thread|process|session|conn|connection|host|node|server|replica|leader)(id|name|addr|address)?',
    '(request|req|op|operation|trace|span|correlation|txn|tx|msg)(id|index)',
    '(latency|duration|elapsed|took|rtt|timeout|poll)(ms|us|ns|s|sec|seconds|millis|micros|nanos)?',
    'pid|tid|ip|port|attempts?|retry|retries|method|consistency|code|status|statuscode|revision|term',
    '(test)?(phase|stage)|(is)?warmup|nemesis|fault|role|endpoint|dc|datacenter|az|rack',
    'level|logger|caller|msg|message|note|comment|debug|exception',
  ].join('|')})$`,
);
/** These are keys only if they repeat. */
const serial = /^(id|uuid|column\d+)$/;
/** These may order events, but are not keys. */
const ordinal = /^(seq|seqno|sequence|line)$/;
/** In fewer operations, a key need not occur twice. */
const fewOperations = 10;

interface Sample {
  readonly index: number;
  readonly process: unknown;
  readonly f: unknown;
  readonly isCall: boolean;
  readonly value: unknown;
}

interface Track {
  /** The outermost field, which `--ignore-field` takes. */
  readonly root: string;
  readonly samples: Sample[];
  /** Values that only a successful completion has. */
  readonly late: Sample[];
  /** By process: the value on its open invocation. */
  readonly open: Map<unknown, unknown>;
  /** False once a completion differs from its invocation. */
  isStable: boolean;
}

export class SuspectedFields {
  /** By path. Null for a descriptive name. */
  private readonly tracks = new Map<string, Track | null>();

  observe(raw: RawOperation, f: unknown): void {
    const { process } = raw;
    const isCall = raw.type === 'invoke';
    const visit = (root: string, path: string, given: unknown): void => {
      const track = this.trackOf(root, path);
      if (track === null || given === null) return;
      if (isJsonObject(given)) {
        for (const name in given) visit(root, `${path}.${name}`, given[name]);
        return;
      }
      const isOpen = track.open.has(process);
      const value = Array.isArray(given) ? JSON.stringify(given) : given;
      if (raw.type === 'ok' && !isOpen && given !== raw.value)
        track.late.push({ index: raw.index as number, process, f, isCall, value });
      if (!isCall && !isOpen && !isTime(given)) return;
      const isCopy = !isCall && track.open.get(process) === value;
      if (isCall) track.open.set(process, value);
      else if (track.open.delete(process) && !isCopy) track.isStable = false;
      if (isCopy || (!track.isStable && !isTime(value))) return;
      track.samples.push({ index: raw.index as number, process, f, isCall, value });
    };
    for (const [name, value] of raw.others ?? []) {
      // If the input names the key, the output does not.
      if (raw.key === undefined || !/^output\./i.test(name)) visit(name, name, value);
    }
  }

  /** `field` is set if its values suffice to check the history in that way. */
  *suspicions(
    operations: Operations,
    order: StatedOrder,
    explained: readonly string[],
  ): Generator<{ readonly doubt?: Doubt; readonly field?: SuspectedField }> {
    for (const [name, track] of this.tracks) {
      if (track === null || explained.includes(name)) continue;
      const suspicion = (role: SuspectedField['role'], values: ReadonlyMap<number, unknown> | null) => {
        const hint = `pass --field ${role}=${name} if it is, or --ignore-field ${track.root}`;
        const doubt: Doubt = { code: 'field', message: `the ignored field "${name}" may be the ${role}; ${hint}` };
        return { doubt, ...(values && { field: { name, role, values, hint, questions: 'invalid' as const } }) };
      };
      const isOrdinal = ordinal.test(lastName(name));
      const isLate = track.late.length > 0 && track.late.length === successesOf(operations);
      const stated = isLate ? track.late : track.samples.filter(({ isCall }) => isCall);
      const calls = track.isStable && !isOrdinal ? stated : [];
      const groups = [...groupBy(calls, ({ value }) => value).values()];
      const isOnAll = isLate || calls.length === operations.length;
      const splits = groups.length > (isOnAll ? 1 : 0);
      // A test writes a key and also reads it.
      const isShared = groups.some(([first, ...rest]) =>
        rest.some(({ f }) => operations.functions.length === 1 || f !== first?.f),
      );
      const isTooShort = isOnAll && !isLate && operations.length < fewOperations && !serial.test(lastName(name));
      if (splits && (isShared || isTooShort)) {
        const { doubt, field } = suspicion('key', new Map(calls.map(({ index, value }) => [index, value])));
        const questions = isShared ? 'invalid' : 'valid';
        yield { doubt, ...(field && { field: { ...field, questions, settles: doubt } }) };
      }
      if (order === 'lines' || !isContraryClock(track.samples)) continue;
      const clock = suspicion('time', track.isStable ? null : ranksOf(track.samples));
      if (order === 'unstated') yield clock;
      // Two clocks often differ a little, so a second one matters only if it shows a violation.
      else if (clock.field && !isOrdinal) yield { field: { ...clock.field, questions: 'valid' } };
    }
  }

  private trackOf(root: string, path: string): Track | null {
    if (!this.tracks.has(path))
      this.tracks.set(
        path,
        isDescriptive(path) ? null : { root, samples: [], late: [], open: new Map(), isStable: true },
      );
    return this.tracks.get(path) ?? null;
  }
}

/** What the user or the file says about the order of events. */
type StatedOrder = 'lines' | 'time' | 'unstated';

function successesOf(operations: Operations): number {
  return columnsOf(operations).outcome.filter(code => code === outcomeCodes.ok).length;
}

export function isDescriptive(path: string): boolean {
  return descriptive.test(lastName(path));
}

function lastName(path: string): string {
  return path.toLowerCase().replaceAll(/^.*\.|[^a-z\d]/g, '');
}

/** A clock mostly advances within a process. It may step back, and joined logs may use the same process. */
function isContraryClock(samples: readonly Sample[]): boolean {
  const times = samples.filter(({ value }) => isTime(value));
  const stepsOf = (own: readonly Sample[]): readonly number[] =>
    own.slice(1).map(({ value }, at) => compareTimes(value, own[at]?.value));
  if (2 * times.length < samples.length || !stepsOf(times).some(step => step < 0)) return false;
  const steps = [...groupBy(times, ({ process }) => process).values()].flatMap(stepsOf);
  return 2 * steps.filter(step => step < 0).length <= steps.filter(step => step > 0).length;
}

/** Equal times have the same rank. */
function ranksOf(samples: readonly Sample[]): ReadonlyMap<number, number> {
  const instants = [...groupBy(samples, ({ value }) => value)].toSorted(([one], [other]) => compareTimes(one, other));
  return new Map(instants.flatMap(([, own], rank) => own.map(({ index }) => [index, rank] as const)));
}

/** A number with or without a unit, a date, a time of day, or a list such as `[seconds, nanoseconds]`. */
function isTime(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 2 && value.every(part => typeof part === 'number');
  return (
    typeof value === 'number' || (typeof value === 'string' && /^[[+T]?\d[-\d.,/TZ_ hmnsuµ\]]*$|\d:\d\d/.test(value))
  );
}

function compareTimes(one: unknown, other: unknown): number {
  if (typeof one === 'number' && typeof other === 'number') return one - other;
  const [left, right] = [String(one), String(other)];
  const byDate = left.includes(':') ? Date.parse(left) - Date.parse(right) : 0;
  // Padding makes whole numbers of any length compare as text. Fractions already do.
  const padded = (text: string): string => text.replaceAll(/(?<![.\d])\d+/g, digits => digits.padStart(24, '0'));
  return byDate || +(padded(left) > padded(right)) - +(padded(left) < padded(right));
}
