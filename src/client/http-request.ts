/**
 * Fills the placeholders in a declared request: `{key}`, `{value}`, `{from}` and `{to}` stand for parts of the operation,
 * other names for what earlier steps have kept. `{value:base64}` is the same in base64.
 *
 * Whatever looks like a placeholder and has no such name stays as it is, because JSON and query languages have braces, too.
 */
import type { Invocation } from '../history/event.ts';
import { DefiniteError } from './client.ts';
import type { HttpRequest } from './http-connection.ts';

/** The path gets its placeholders URL-encoded. */
export interface DeclaredRequest {
  readonly method: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * A text is sent as it is. Anything else is sent as JSON, in which a text that is only a placeholder becomes a JSON
   * value.
   */
  readonly body?: unknown;
}

/** What the placeholders stand for. Undefined: the operation has no such part. */
export type Parts = Readonly<Record<string, unknown>>;

export const placeholders = ['key', 'value', 'from', 'to'] as const;

export function partsOf({ key, value }: Invocation): Record<(typeof placeholders)[number], unknown> {
  const [from, to] = Array.isArray(value) && value.length === 2 ? (value as readonly unknown[]) : [];
  return { key: key ?? undefined, value: value ?? undefined, from, to };
}

/** Throws a `DefiniteError` when the operation has no value for a placeholder. */
export function requestFor(
  declared: DeclaredRequest,
  common: Readonly<Record<string, string>>,
  parts: Parts,
): HttpRequest {
  const { method, path, body } = declared;
  const isText = typeof body === 'string';
  const headers = { ...common, ...declared.headers };
  const typed = Object.keys(headers).some(name => name.toLowerCase() === 'content-type');
  return {
    method,
    path: filledText(path, parts, encodeURIComponent),
    headers: {
      ...(body === undefined || isText || typed ? {} : { 'content-type': 'application/json' }),
      ...Object.fromEntries(Object.entries(headers).map(([name, text]) => [name, filledText(text, parts)])),
    },
    body: body === undefined ? null : isText ? filledText(body, parts) : JSON.stringify(filledJson(body, parts)),
  };
}

const placeholder = /\{(\w+)(:base64)?\}/g;
const onlyPlaceholder = new RegExp(`^${placeholder.source}$`);

export function filledText(text: string, parts: Parts, encode = (value: string) => value): string {
  return text.replace(placeholder, (written, name: string, base64?: string) =>
    Object.hasOwn(parts, name) ? encode(textOf(part(parts, name, base64))) : written,
  );
}

export function filledJson(json: unknown, parts: Parts): unknown {
  if (typeof json === 'string') {
    const [, name = '', base64] = onlyPlaceholder.exec(json) ?? [];
    return Object.hasOwn(parts, name) ? part(parts, name, base64) : filledText(json, parts);
  }
  if (Array.isArray(json)) return json.map(element => filledJson(element, parts));
  if (typeof json !== 'object' || json === null) return json;
  return Object.fromEntries(Object.entries(json).map(([name, value]) => [name, filledJson(value, parts)]));
}

function part(parts: Parts, name: string, base64: string | undefined): unknown {
  const value = parts[name];
  if (value === undefined) throw new DefiniteError(`the operation has no value for the placeholder {${name}}`);
  return base64 === undefined ? value : Buffer.from(textOf(value)).toString('base64');
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}
