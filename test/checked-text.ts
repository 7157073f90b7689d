/**
 * Assertions that return their subject, so that its text can go into a snapshot. `vitest -u` accepts new wording, but it
 * cannot accept a result that fails one of these.
 */
import { expect } from 'vitest';
import type { OrdealError } from '../src/base/errors.ts';

export function withFields<T>(value: T, fields: object): T {
  expect(value).toMatchObject(fields);
  return value;
}

export function withLength<T>(list: T, length: number): T {
  expect(list).toHaveLength(length);
  return list;
}

/** For results that are either null or the description of a problem. */
export function someText(value: unknown): string {
  expect(value).toBeTypeOf('string');
  return value as string;
}

export function thrownWith(action: () => unknown, fields: Partial<OrdealError>): OrdealError {
  try {
    action();
  } catch (error) {
    return withFields(error as OrdealError, fields);
  }
  return expect.unreachable('nothing was thrown');
}

export async function rejectedWith(promise: Promise<unknown>, fields: Partial<OrdealError>): Promise<OrdealError> {
  return await promise.then(
    () => expect.unreachable('the promise was fulfilled'),
    (error: unknown) => withFields(error as OrdealError, fields),
  );
}

export function messageAndHint({ message, hint }: OrdealError): string {
  return `${message} (${hint})`;
}

/** The place, code or verdict of a line that a test has formatted as `prefix: text`. */
export function prefixOf(line: string): string {
  return line.split(': ')[0]!;
}

/** Asserts the prefix of such a line, and returns the text. */
export function textAfter(prefix: string, line: string): string {
  expect(prefixOf(line), line).toBe(prefix);
  return line.slice(`${prefix}: `.length);
}

/** The values of the properties with these names, at any depth. */
export function textsIn(value: unknown, ...names: readonly string[]): unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  const fields = value as Record<string, unknown>;
  return [
    ...names.flatMap(name => fields[name] ?? []),
    ...Object.values(fields).flatMap(each => textsIn(each, ...names)),
  ];
}
