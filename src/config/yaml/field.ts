/**
 * A value in a YAML file with its place, so that errors name the file, line, column and key.
 *
 * The functions below navigate a document and make errors. Types and keys are declared with `schema/schema.ts`.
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

/** As `entriesOf`, without the members that are null. */
export function entriesWithValue(field: Field): Members {
  return new Map([...entriesOf(field)].filter(([, { value }]) => value !== null && value !== undefined));
}

export function unknownKey(member: Field, key: string, known: readonly string[]): OrdealError {
  return invalidKey(member, `unknown key "${key}"`, suggestion(key, known));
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
