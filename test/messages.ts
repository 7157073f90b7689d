/** Helpers that assert on the data in a message and leave its wording to a snapshot. */
import { tmpdir } from 'node:os';
import { expect } from 'vitest';

const escaped = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');

function inOrder(data: readonly (string | number)[]): string {
  return data
    .map(String)
    .map(text => `${/^\w/.test(text) ? '\\b' : ''}${escaped(text)}${/\w$/.test(text) ? '\\b' : ''}`)
    .join('[^]*');
}

/** Matches a string that contains the data as whole words, in this order. */
export function mentioning(...data: readonly (string | number)[]): string {
  return expect.stringMatching(inOrder(data)) as string;
}

/** Like `mentioning`, but the string must start with the first item, such as an outcome or an error code. */
export function startingWith(...data: readonly (string | number)[]): string {
  return expect.stringMatching(`^${inOrder(data)}`) as string;
}

export const anyMessage = expect.stringMatching(/\S/) as string;

/**
 * Compares the value, or only the given keys, with a snapshot and returns it for assertions on its fields.
 * Not for concurrent tests, which need their own `expect`.
 */
export function withSnapshot<T>(value: T, ...keys: readonly string[]): T {
  const picked = keys.map(key => (value as Record<string, unknown>)[key]);
  expect(portable(keys.length === 0 ? value : picked.join('\n'))).toMatchSnapshot();
  return value;
}

const temporaryFolder = new RegExp(`${escaped(tmpdir())}/[\\w.-]+`, 'g');

function portable(value: unknown): unknown {
  if (typeof value === 'string')
    return value.replaceAll(temporaryFolder, 'TMP').replaceAll(/127\.0\.0\.1:\d+/g, 'HOST');
  if (Array.isArray(value)) return value.map(portable);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, portable(member)]));
}

export function thrownBy(task: () => unknown): unknown {
  try {
    task();
  } catch (error) {
    return error;
  }
  return expect.fail('expected an error');
}

export function rejectionOf(promise: Promise<unknown>): Promise<unknown> {
  return promise.then(
    () => expect.fail('expected a rejection'),
    (error: unknown) => error,
  );
}
