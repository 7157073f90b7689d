/**
 * Reads a nemesis from YAML, and reports what is wrong with its place.
 *
 * The schema of each fault kind checks its parameters, so a new parameter needs no change here. A parameter whose name
 * ends in `Ms` is written without this ending and with a unit (`delay: 100ms`), and every number may be a range.
 */

import { z } from 'zod';
import { nearest, suggestion } from '../../base/by-name.ts';
import { isJsonObject } from '../../base/json-object.ts';
import { awaitedStates } from '../../fault/awaited-state.ts';
import type { FaultKind, Parameters } from '../../fault/fault.ts';
import { type CompleteFaultKind, faultKind, faultKinds } from '../../fault/kinds/catalogue.ts';
import type { FaultStep, Nemesis, Range, WaitStep } from '../../fault/schedule.ts';
import type { YamlDocument } from '../yaml/document.ts';
import {
  type Field,
  fieldOf,
  invalidAt,
  invalidKey,
  invalidValue,
  memberOf,
  placeOf,
  unknownKey,
} from '../yaml/field.ts';
import { isRefusal, parseDurationRange, parseNumberRange, type Refusal } from './range.ts';

const duration = ranged(parseDurationRange, { least: 0, lowest: '0ms' });
const faultDuration = ranged(parseDurationRange, { least: 50, lowest: '50ms' });
const count = ranged(parseNumberRange, { least: 1, lowest: '1' }).refine(
  ({ low, high }) => Number.isInteger(low) && Number.isInteger(high),
  { error: 'must be a whole number, or a range of whole numbers' },
);

const list = z.array(z.unknown(), { error: 'must be a list' });
const nemesisSchema = z.strictObject({
  hypothesis: z.string({ error: 'must be text' }).trim().min(1, { error: 'must say what the nemesis tests' }),
  overlap: z.boolean({ error: 'must be true or false' }).optional(),
  steps: list.optional(),
  swarm: z.unknown().optional(),
  faults: list.min(1, { error: 'must contain at least one fault' }).optional(),
});
const swarmSchema = z.strictObject({
  choose: count,
  gap: duration,
  'at-once': z
    .int({ error: 'must be a whole number' })
    .min(1, { error: 'must be 1 or more' })
    .max(100, { error: 'must be 100 or less' })
    .default(1),
});
const waitSchema = z.strictObject({ wait: duration });

/** Throws `INVALID_NEMESIS` with the place of the first mistake. */
export function checkNemesis(document: YamlDocument, name: string, own: readonly FaultKind[] = []): Nemesis {
  const top = fieldOf(document, 'INVALID_NEMESIS');
  const { hypothesis, overlap, steps, swarm, faults } = readMap(nemesisSchema, top);
  const common = {
    name,
    hypothesis: hypothesis.replace(/\s+/g, ' '),
    ...(overlap === undefined ? {} : { overlap }),
  };
  if (steps && (swarm !== undefined || faults)) {
    const other = faults ? 'faults' : 'swarm';
    throw invalidKey(memberOf(top, other), `${other} cannot be combined with steps`, 'use steps, or swarm with faults');
  }
  if (steps) return { ...common, body: { type: 'steps', steps: checkSteps(memberOf(top, 'steps'), steps, own) } };
  if (swarm === undefined || !faults) {
    const hint = 'a nemesis has steps (one after the other), or swarm with faults (several at once)';
    const missing = faults ? 'swarm is missing' : swarm === undefined ? 'steps are missing' : 'faults are missing';
    throw invalidValue(top, missing, hint);
  }
  const swarmField = memberOf(top, 'swarm');
  const { choose, gap, 'at-once': atOnce } = readMap(swarmSchema, swarmField);
  if (choose.high > faults.length) {
    const message = `must not be more than the number of faults (${faults.length})`;
    throw invalidValue(memberOf(swarmField, 'choose'), message);
  }
  const all = faults.map((_, index) => checkFault(memberOf(memberOf(top, 'faults'), index), own));
  return { ...common, body: { type: 'swarm', choose, gapMs: gap, atOnce, faults: all } };
}

function checkSteps(
  field: Field,
  steps: readonly unknown[],
  own: readonly FaultKind[],
): readonly (WaitStep | FaultStep)[] {
  const checked = steps.map((_, index) => {
    const step = memberOf(field, index);
    if (!isJsonObject(step.value)) throw invalidAt(step, 'a step must be a wait or a fault', stepHint);
    if (!('wait' in step.value)) return checkFault(step, own);
    if (!('fault' in step.value)) return { waitMs: readMap(waitSchema, step).wait };
    throw invalidAt(step, 'a step is a wait or a fault, not both', 'write two steps');
  });
  if (checked.length > 0 && !checked.some(step => 'kind' in step)) {
    throw invalidAt(field, 'no step is a fault', stepHint);
  }
  return checked;
}

const stepHint = '- wait: 1s, or - {fault: partition, shape: halves, for: 2s}';

/** Reads a fault. Its kind checks the parameters that not all faults have. */
function checkFault(field: Field, own: readonly FaultKind[]): FaultStep {
  const kind = checkKind(field, own);
  const keys = Object.keys(kind.schema.shape).map(name => [yamlName(name), name] as const);
  const parameterSchemas = keys.map(([key, name]) => [key, parameterSchema(kind, name)] as const);
  const schema = z.strictObject({
    fault: z.string(),
    target: z.string({ error: 'must be text' }).optional(),
    for: faultDuration,
    when: z.enum(awaitedStates, { error: `must be ${awaitedStates.join(' or ')}` }).optional(),
    ...Object.fromEntries(parameterSchemas),
  });
  const read = readMap(schema, field);
  const values: Readonly<Record<string, unknown>> = read;
  const given = keys.filter(([key]) => values[key] !== undefined);
  const parameters = Object.fromEntries(given.map(([key, name]) => [name, values[key] as Drawable]));
  const sample = kind.schema.parse(
    Object.fromEntries(Object.entries(parameters).map(([name, value]) => [name, bounds(value)[0]])),
  ) as Parameters;
  const target = read.target ?? kind.defaultTarget(sample);
  const contradiction = kind.contradiction({ target, parameters: sample });
  if (contradiction !== null) throw invalidAt(field, contradiction);
  // The target can still be wrong, which shows only when the nodes are known.
  const place = placeOf(read.target === undefined ? field : memberOf(field, 'target'));
  return { kind: kind.name, target, forMs: read.for, parameters, place, ...(read.when && { when: read.when }) };
}

function checkKind(field: Field, own: readonly FaultKind[]): CompleteFaultKind {
  const { value } = field;
  if (!isJsonObject(value)) throw invalidAt(field, 'a fault must be a map', stepHint);
  const [first] = Object.keys(value);
  if (!('fault' in value)) {
    const keys = ['wait', 'fault'];
    if (first !== undefined && nearest(first, keys) !== null) throw unknownKey(memberOf(field, first), first, keys);
    throw invalidAt(field, 'fault is missing', stepHint);
  }
  const names = [...own, ...faultKinds].map(({ name }) => name);
  const name = value['fault'];
  if (typeof name === 'string' && names.includes(name)) return faultKind(name, own);
  const hint = suggestion(written(name), names);
  throw invalidAt(memberOf(field, 'fault'), `there is no fault ${JSON.stringify(name)}`, hint);
}

/** A parameter: a word, or a range whose bounds must both match the schema of the kind. */
function parameterSchema(kind: CompleteFaultKind, name: string): z.ZodType {
  const schema: z.ZodType = kind.schema.shape[name];
  const checked = z.unknown().transform((value, context): Drawable => {
    const parsed = parseParameter(name, value);
    if (typeof parsed === 'object' && isRefusal(parsed)) return refuse(context, parsed);
    for (const bound of bounds(parsed)) {
      const issue = schema.safeParse(bound).error?.issues[0];
      if (issue?.code === 'invalid_value') {
        const message = `${JSON.stringify(value)} is not allowed`;
        return refuse(context, { message, hint: suggestion(written(value), issue.values.map(String)) });
      }
      if (issue) return refuse(context, { message: sentence(issue, name.endsWith('Ms') ? 'ms' : ''), hint: '' });
    }
    return parsed;
  });
  return schema.safeParse(undefined).success ? checked.optional() : checked;
}

function sentence(issue: z.core.$ZodIssue, unit: string): string {
  if (issue.code === 'too_small')
    return `must be ${issue.inclusive ? 'at least' : 'more than'} ${issue.minimum}${unit}`;
  if (issue.code === 'too_big') return `must be ${issue.inclusive ? 'at most' : 'less than'} ${issue.maximum}${unit}`;
  return issue.code === 'invalid_type' ? `must be a ${issue.expected}` : issue.message;
}

/** The value of a parameter, before a number is drawn from a range. */
type Drawable = string | boolean | Range;

function parseParameter(name: string, value: unknown): Drawable | Refusal {
  if (name.endsWith('Ms')) return parseDurationRange(value);
  if (typeof value === 'number' || (typeof value === 'string' && /^[\d.\s]+$/.test(value)))
    return parseNumberRange(value);
  if (typeof value === 'string' || typeof value === 'boolean') return value;
  return { message: `${JSON.stringify(value)} is neither a word nor a number`, hint: '' };
}

function bounds(value: Drawable): (string | boolean | number)[] {
  return typeof value === 'object' ? [value.low, value.high] : [value];
}

function yamlName(planName: string): string {
  return planName.replace(/Ms$/, '');
}

function ranged(parse: (value: unknown) => Range | Refusal, { least, lowest }: { least: number; lowest: string }) {
  return z.unknown().transform((value, context): Range => {
    if (value === undefined) return refuse(context, { message: 'is missing', hint: '' });
    const range = parse(value);
    if (isRefusal(range)) return refuse(context, range);
    if (range.low < least)
      return refuse(context, { message: `${written(value)} is too small`, hint: `at least ${lowest}` });
    return range;
  });
}

function refuse(context: z.RefinementCtx, { message, hint }: Refusal): never {
  context.addIssue({ code: 'custom', message, params: { hint } });
  return z.NEVER;
}

/** Reads a map with a flat schema; nested maps need their own call. */
function readMap<S extends z.ZodObject>(schema: S, field: Field): z.output<S> {
  const { value } = field;
  if (!isJsonObject(value)) throw invalidAt(field, `${field.path.at(-1) ?? 'a nemesis'} must be a map`);
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const unknown = result.error.issues.find(issue => issue.code === 'unrecognized_keys')?.keys[0];
  if (unknown !== undefined) throw unknownKey(memberOf(field, unknown), unknown, Object.keys(schema.shape));
  const [issue] = result.error.issues;
  const member = memberOf(field, String(issue?.path[0]));
  const hint = issue?.code === 'custom' ? String(issue.params?.hint ?? '') : '';
  if (member.value === undefined || member.value === null) {
    throw invalidAt(member, `${String(issue?.path[0])} is missing`, hint);
  }
  throw invalidValue(member, issue?.message ?? 'is invalid', hint);
}

/** The value as it looks in the file. */
function written(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}
