/**
 * The forms that a choice in a configuration may have. A form reads the value in a file, has the type of what a program may write
 * in its place, and tells editors what is possible.
 */
import { resolve } from 'node:path';
import { type Import, type Importable, isImportable } from '../base/imports.ts';
import type { JsonObject } from '../base/json-object.ts';
import { shownPath } from '../base/shown-path.ts';
import type { UserEnvironment } from './environment/user-environment.ts';
import {
  booleanOf,
  type Field,
  oneOrMore,
  someTextOf,
  type WholeNumberRange,
  wholeNumberOf,
  wordOf,
} from './yaml/field.ts';

/** What is needed to read a configuration, besides its text. */
export interface FileContext {
  /** The folder of the configuration, to which its paths are relative. */
  readonly directory: string;
  readonly environment: UserEnvironment;
}

/** `Input` is what a program may write, `Output` what is made of it. */
export interface Form<Input, Output> {
  readonly read: (field: Field, context: FileContext) => Output;
  /** In the words of JSON Schema. */
  readonly schema: JsonObject;
  /** Never there: it only carries the type. */
  readonly input?: Input;
}

export const text: Form<string, string> = { read: someTextOf, schema: { type: 'string' } };
export const textOrNumber: Form<string | number, string> = { read: someTextOf, schema: { type: ['string', 'number'] } };
export const yesOrNo: Form<boolean, boolean> = { read: booleanOf, schema: { type: 'boolean' } };
/** The path of a file begins at the configuration; from here on, it begins at the current folder. */
export const path: Form<string, string> = {
  read: (field, { directory }) => shownPath(resolve(directory, someTextOf(field))),
  schema: text.schema,
};
export const nameOrPath: Form<string, string> = {
  read: (field, context) =>
    /\.(ya?ml(@[\w.-]+)?|[cm]?[jt]s)$/i.test(someTextOf(field)) ? path.read(field, context) : someTextOf(field),
  schema: text.schema,
};

export function wholeNumber(range: WholeNumberRange): Form<number, number> {
  return {
    read: field => wholeNumberOf(field, range),
    schema: { type: 'integer', minimum: range.low, maximum: range.high },
  };
}

export function word<W extends string>(words: readonly W[]): Form<W, W> {
  return { read: field => wordOf(field, words), schema: { enum: words } };
}

/** Something of the user's own: a program gives the object itself, a file its module. */
export function own<T extends Importable>(type: Import['type']): Form<string | T, string | T> {
  return {
    read: (field, context) => (isImportable(type, field.value) ? (field.value as T) : nameOrPath.read(field, context)),
    schema: text.schema,
  };
}

/** A list, or its only element. */
export function some<Input, Output>({
  read,
  schema,
}: Form<Input, Output>): Form<Input | readonly Input[], readonly Output[]> {
  return {
    read: (field, context) => oneOrMore(field).map(each => read(each, context)),
    schema: { anyOf: [schema, { type: 'array', items: schema }] },
  };
}

export interface ObjectSchema extends JsonObject {
  readonly properties: Readonly<Record<string, JsonObject>>;
}

/** An object that has no other properties than these. */
export function objectSchema(properties: ObjectSchema['properties'], required: readonly string[] = []): ObjectSchema {
  return { type: 'object', properties, required, additionalProperties: false };
}
