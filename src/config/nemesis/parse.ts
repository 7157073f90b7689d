/**
 * Reads a nemesis from YAML, and reports what is wrong with its place.
 *
 * The schema of each fault kind checks its parameters, so a new parameter needs no change here. A parameter whose name
 * ends in `Ms` is written without this ending and with a unit (`delay: 100ms`), and every number may be a range.
 */

import type { z } from 'zod';
import { nearest, suggestion } from '../../base/by-name.ts';
import { isJsonObject, withoutUndefined } from '../../base/json-object.ts';
import { awaitedStates } from '../../fault/awaited-state.ts';
import type { FaultKind, Parameters } from '../../fault/fault.ts';
import { type CompleteFaultKind, faultKind, faultKinds } from '../../fault/kinds/catalogue.ts';
import type { FaultStep, Nemesis, Range, WaitStep } from '../../fault/schedule.ts';
import { parseAim } from '../../fault/scope.ts';
import { parseYaml } from '../yaml/document.ts';
import {
  booleanOf,
  elementsOf,
  entriesOf,
  type Field,
  fieldOf,
  invalidAt,
  invalidKey,
  invalidValue,
  memberOf,
  type Members,
  membersOf,
  optional,
  placeOf,
  unknownKey,
  wholeNumberOf,
  wordOf,
} from '../yaml/field.ts';
import { durationRangeOf, numberRangeOf } from './range.ts';

interface NemesisText {
  readonly text: string;
  /** The name of the file for the places of errors. */
  readonly file: string;
  readonly name: string;
}

/** Throws `INVALID_YAML`, or `INVALID_NEMESIS` with the place of the first mistake. */
export function parseNemesis({ text, file, name }: NemesisText, own: readonly FaultKind[] = []): Nemesis {
  const top = fieldOf(parseYaml(text, file), 'INVALID_NEMESIS');
  const members = mapOf(top, ['hypothesis', 'overlap', 'steps', 'swarm', 'faults']);
  const said = needed(top, 'hypothesis');
  const hypothesis = stringOf(said).trim().replace(/\s+/g, ' ');
  if (hypothesis === '') throw invalidValue(said, 'must describe what the nemesis tests');
  const common = { name, hypothesis, ...withoutUndefined({ overlap: optional(members, 'overlap', booleanOf) }) };
  const [steps, swarm, faults] = ['steps', 'swarm', 'faults'].map(key => members.get(key));
  if (steps && (swarm || faults)) {
    const other = faults ? 'faults' : 'swarm';
    throw invalidKey(memberOf(top, other), `${other} cannot be combined with steps`, 'use steps, or swarm with faults');
  }
  if (steps) return { ...common, body: { type: 'steps', steps: stepsOf(steps, own) } };
  if (swarm && faults) return { ...common, body: swarmOf(swarm, faults, own) };
  const hint = 'a nemesis has steps (sequential), or swarm with faults (concurrent)';
  throw invalidValue(top, faults ? 'swarm is missing' : swarm ? 'faults are missing' : 'steps are missing', hint);
}

function stepsOf(field: Field, own: readonly FaultKind[]): readonly (WaitStep | FaultStep)[] {
  const steps = elementsOf(field).map(step => {
    if (!isJsonObject(step.value)) throw invalidAt(step, 'a step must be a wait or a fault', stepHint);
    if (!('wait' in step.value)) return faultOf(step, own);
    if ('fault' in step.value) throw invalidAt(step, 'a step is a wait or a fault, not both', 'write two steps');
    membersOf(step, ['wait']);
    return { waitMs: durationRangeOf(memberOf(step, 'wait')) };
  });
  if (steps.length > 0 && !steps.some(step => 'kind' in step)) throw invalidAt(field, 'no step is a fault', stepHint);
  return steps;
}

function swarmOf(swarm: Field, list: Field, own: readonly FaultKind[]): Nemesis['body'] {
  const faults = elementsOf(list);
  if (faults.length === 0) throw invalidValue(list, 'must contain at least one fault');
  const members = mapOf(swarm, ['choose', 'gap', 'at-once']);
  const count = needed(swarm, 'choose');
  const choose = numberRangeOf(count);
  if (choose.low < 1) throw invalidValue(count, `${written(count.value)} is too small`, 'at least 1');
  if (!Number.isInteger(choose.low) || !Number.isInteger(choose.high)) {
    throw invalidValue(count, 'must be an integer or a range of integers');
  }
  const gapMs = durationRangeOf(needed(swarm, 'gap'));
  const atOnce = optional(members, 'at-once', field => wholeNumberOf(field, { low: 1, high: 100 })) ?? 1;
  if (choose.high > faults.length) {
    throw invalidValue(count, `must not be more than the number of faults (${faults.length})`);
  }
  return { type: 'swarm', choose, gapMs, atOnce, faults: faults.map(fault => faultOf(fault, own)) };
}

const stepHint = '- wait: 1s, or - {fault: partition, shape: halves, for: 2s}';

/** Reads a fault. Its kind checks the parameters that not all faults have. */
function faultOf(field: Field, own: readonly FaultKind[]): FaultStep {
  const kind = kindOf(field, own);
  const schemas = Object.entries<z.ZodType>(kind.schema.shape);
  const members = mapOf(field, ['fault', 'target', 'for', 'when', 'until', ...schemas.map(([name]) => yamlName(name))]);
  const named = optional(members, 'target', stringOf);
  const duration = needed(field, 'for');
  const forMs = durationRangeOf(duration);
  if (forMs.low < 50) throw invalidValue(duration, `${written(duration.value)} is too small`, 'at least 50ms');
  const when = optional(members, 'when', state => wordOf(state, awaitedStates));
  const until = optional(members, 'until', event => wordOf(event, ['failover'] as const));
  const parameters = Object.fromEntries(
    schemas
      .filter(([name, schema]) => members.has(yamlName(name)) || !schema.safeParse(undefined).success)
      .map(([name, schema]) => [name, parameterOf(needed(field, yamlName(name)), name, schema)]),
  );
  const sample = kind.schema.parse(
    Object.fromEntries(Object.entries(parameters).map(([name, value]) => [name, bounds(value)[0]])),
  ) as Parameters;
  const aim = parseAim(named ?? kind.defaultTarget(sample));
  const contradiction = kind.contradiction({ ...aim, parameters: sample });
  if (contradiction !== null) throw invalidAt(field, contradiction);
  // The target can still be wrong, which shows only when the nodes are known.
  const place = placeOf(members.get('target') ?? field);
  return { kind: kind.name, ...aim, forMs, parameters, place, ...(when && { when }), ...(until && { until }) };
}

function kindOf(field: Field, own: readonly FaultKind[]): CompleteFaultKind {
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
function parameterOf(field: Field, name: string, schema: z.ZodType): Drawable {
  const isDuration = name.endsWith('Ms');
  const parameter = isDuration ? durationRangeOf(field, schema) : drawableOf(field);
  for (const bound of bounds(parameter)) {
    const issue = schema.safeParse(bound).error?.issues[0];
    if (issue?.code === 'invalid_value') {
      const hint = suggestion(written(field.value), issue.values.map(String));
      throw invalidValue(field, `${JSON.stringify(field.value)} is not allowed`, hint);
    }
    if (issue) throw invalidValue(field, sentence(issue, isDuration ? 'ms' : ''));
  }
  // A value between two allowed bounds could be one that the schema rejects.
  if (typeof parameter === 'object' && parameter.low < 0 && parameter.high > 0 && !schema.safeParse(0).success) {
    throw invalidValue(field, `the range ${JSON.stringify(field.value)} includes 0`, 'give both bounds one sign');
  }
  return parameter;
}

function sentence(issue: z.core.$ZodIssue, unit: string): string {
  if (issue.code === 'too_small')
    return `must be ${issue.inclusive ? 'at least' : 'more than'} ${issue.minimum}${unit}`;
  if (issue.code === 'too_big') return `must be ${issue.inclusive ? 'at most' : 'less than'} ${issue.maximum}${unit}`;
  return issue.code === 'invalid_type' ? `must be a ${issue.expected}` : issue.message;
}

/** The value of a parameter, before a number is drawn from a range. */
type Drawable = string | boolean | Range;

function drawableOf(field: Field): Drawable {
  const { value } = field;
  if (typeof value === 'number' || (typeof value === 'string' && /^[\d.\s]+$/.test(value))) return numberRangeOf(field);
  if (typeof value === 'string' || typeof value === 'boolean') return value;
  throw invalidValue(field, `${JSON.stringify(value)} is neither a string nor a number`);
}

function bounds(value: Drawable): (string | boolean | number)[] {
  return typeof value === 'object' ? [value.low, value.high] : [value];
}

function yamlName(planName: string): string {
  return planName.replace(/Ms$/, '');
}

/** Refuses unknown keys, and keys without a value. */
function mapOf(field: Field, known: readonly string[]): Members {
  if (!isJsonObject(field.value)) throw invalidAt(field, `${field.path.at(-1) ?? 'a nemesis'} must be a map`);
  const members = membersOf(field, known);
  for (const key of entriesOf(field).keys()) needed(field, key);
  return members;
}

function needed(map: Field, key: string): Field {
  const member = memberOf(map, key);
  if (member.value === undefined || member.value === null) throw invalidAt(member, `${key} is missing`);
  return member;
}

/** Unlike `textOf`, refuses a number. */
function stringOf(field: Field): string {
  if (typeof field.value === 'string') return field.value;
  throw invalidValue(field, 'must be a string');
}

/** The value as it looks in the file. */
function written(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}
