/**
 * A value in a YAML file with its place, so that errors name the file, line, column and key.
 *
 * The functions below read a field as a certain type. When it is something else, they throw an `OrdealError` that
 * points at the value.
 */

import { suggestion } from '../../base/by-name.ts';
import { OrdealError, type Place } from '../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../base/json-object.ts';
import type { DocumentPath, YamlDocument } from './document.ts';

export interface Field<T = unknown> {
  readonly document: YamlDocument;
  readonly path: DocumentPath;
  readonly value: T;
  /** The code of the errors: `INVALID_CONFIGURATION`. */
  readonly code: string;
}

/** The members of a map by name. */
export type Members = ReadonlyMap<string, Field>;

/** The whole document as a field. */
export function fieldOf(document: YamlDocument, code: string): Field {
  return { document, path: [], value: document.value, code };
}

/** The error `<name>: <message>`, at the place of the value. */
export function invalidValue(field: Field, message: string, hint = ''): OrdealError {
  const name = field.path.findLast(part => typeof part === 'string');
  return invalidAt(field, name ? `${name}: ${message}` : message, hint);
}

/** An error at the place of the value, whose message says itself what it is about. */
export function invalidAt(field: Field, message: string, hint = ''): OrdealError {
  return new OrdealError(message, { code: field.code, hint, place: placeOf(field) });
}

/** An error at the place of the key. */
export function invalidKey({ document, path, code }: Field, message: string, hint = ''): OrdealError {
  return new OrdealError(message, { code, hint, place: document.placeOfKey(path) });
}

export function placeOf(field: Field): Place {
  return field.document.placeOfValue(field.path);
}

/** The member of a map or list, or a member of that; its value is undefined when it does not exist. */
export function memberOf(field: Field, ...keys: DocumentPath): Field {
  const value = keys.reduce((owner, key) => (owner as JsonObject | null | undefined)?.[key], field.value);
  return { ...field, path: [...field.path, ...keys], value };
}

export function entriesOf(field: Field): Members {
  if (!isJsonObject(field.value)) throw invalidValue(field, 'must be a map');
  return new Map(Object.keys(field.value).map(key => [key, memberOf(field, key)]));
}

/** As `entriesOf`, for a map that may be missing or null. */
export function entriesIfAny(field: Field | undefined): Members {
  return field && (field.value ?? null) !== null ? entriesOf(field) : new Map();
}

/**
 * The members of a map that are not null. Throws for an unknown name, and suggests the nearest. `anchors` also allows names that begin
 * with `x-`.
 */
export function membersOf(field: Field, known: readonly string[], { anchors = false } = {}): Members {
  const members = entriesOf(field);
  for (const [key, member] of members) {
    if (!known.includes(key) && !(anchors && key.startsWith('x-'))) throw unknownKey(member, key, known);
  }
  return new Map([...members].filter(([, { value }]) => value !== null && value !== undefined));
}

export function unknownKey(member: Field, key: string, known: readonly string[]): OrdealError {
  return invalidKey(member, `unknown key "${key}"`, suggestion(key, known));
}

export function required(members: Members, owner: Field, key: string, hint = ''): Field {
  const member = members.get(key);
  if (member) return member;
  throw invalidAt(owner, `${key} is missing`, hint);
}

/** Reads a member if it exists. */
export function optional<T>(members: Members, key: string, read: (field: Field) => T): T | undefined {
  const member = members.get(key);
  return member && read(member);
}

export function elementsOf(field: Field): readonly Field[] {
  if (!Array.isArray(field.value)) throw invalidValue(field, 'must be a list');
  return field.value.map((_, index) => memberOf(field, index));
}

/** As `elementsOf`, for a list that may be missing or empty text. */
export function elementsIfAny(field: Field | undefined): readonly Field[] {
  return field && (field.value ?? '') !== '' ? elementsOf(field) : [];
}

/** The elements of a list; a value that is not a list counts as a list with one element. */
export function oneOrMore(field: Field): readonly Field[] {
  return Array.isArray(field.value) ? elementsOf(field) : [field];
}

/** Text. A number or a boolean is converted. */
export function textOf(field: Field): string {
  const { value } = field;
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  throw invalidValue(field, 'must be a string');
}

export function someTextOf(field: Field): string {
  const text = textOf(field).trim();
  if (text === '') throw invalidValue(field, 'must not be empty');
  return text;
}

export interface WholeNumberRange {
  readonly low: number;
  readonly high: number;
}

export function wholeNumberOf(field: Field, { low, high }: WholeNumberRange): number {
  const text = textOf(field).trim();
  const value = Number(text);
  if (text !== '' && Number.isInteger(value) && value >= low && value <= high) return value;
  throw invalidValue(field, `${JSON.stringify(field.value)} is not an integer from ${low} to ${high}`);
}

export const portRange = { low: 1, high: 65_535 };

export function portOf(field: Field): number {
  return wholeNumberOf(field, portRange);
}

export function booleanOf(field: Field): boolean {
  if (typeof field.value === 'boolean') return field.value;
  if (field.value === 'true' || field.value === 'false') return field.value === 'true';
  throw invalidValue(field, 'must be true or false');
}

/** One of the given words. */
export function wordOf<W extends string>(field: Field, words: readonly W[]): W {
  const text = textOf(field);
  const found = words.find(word => word === text);
  if (found !== undefined) return found;
  throw invalidValue(field, `${JSON.stringify(text)} is not allowed`, suggestion(text, words));
}

/** The value of the field with every text in it changed, except for keys. */
export function withEachText(field: Field, change: (text: string, field: Field) => string): unknown {
  const { value } = field;
  if (typeof value === 'string') return change(value, field);
  if (Array.isArray(value)) return elementsOf(field).map(element => withEachText(element, change));
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Array.from(entriesOf(field), ([key, member]) => [key, withEachText(member, change)]));
}

/** Adds a place to an `OrdealError` of the task that has none. */
export function withPlace<T>(place: Place | undefined, task: () => T): T {
  try {
    return task();
  } catch (error) {
    if (!(error instanceof OrdealError) || error.place !== null || place === undefined) throw error;
    throw error.with({ place });
  }
}
