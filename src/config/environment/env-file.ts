/**
 * Files with lines of `NAME=value` or `NAME: value`: the `.env` beside a compose file, and the `env_file` of a service.
 *
 * A comment begins with `#` at the start of a line or after a blank. `export` is ignored. Text in quotes may have several lines. In
 * single quotes it is taken literally, except for `\'`; double quotes allow `\n`, `\"`, `\\`, `\$` and variables.
 */
import { OrdealError } from '../../base/errors.ts';
import { interpolate, type Lookup } from './variables.ts';

export type EnvironmentFile = ReadonlyMap<string, string | null>;

/** A variable that a line has used: its value if that came from an earlier line, or else null. */
export interface Part {
  readonly name: string;
  readonly value: string | null;
}

/** A line, and the following ones as long as the quotes of its value are open. */
const entries = /(?:[^\n=:#]*[=:][ \t]*(?:'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"))?[^\n]*\n?/gs;

/**
 * The values by name; null for a name without a value. Throws an `Error` with the number of the line, and without its text,
 * which may be secret. `parts` gets for each name the variables from which its value was put together.
 */
export function parseEnvironmentFile(
  text: string,
  lookup: Lookup,
  parts = new Map<string, readonly Part[]>(),
): EnvironmentFile {
  const values = new Map<string, string | null>();
  let next = 1;
  for (const [entry] of text.replaceAll('\r\n', '\n').matchAll(entries)) {
    const line = next;
    next += entry.split('\n').length - 1;
    const trimmed = entry.trim();
    if (trimmed === '' || trimmed.startsWith('#')) continue;
    const match = /^(?:export\s+)?([A-Za-z_][\w.-]*)\s*(?:[=:]\s*(.*))?$/s.exec(trimmed);
    if (!match) throw new Error(`line ${line} is not NAME=value`);
    const [, name = '', raw] = match;
    if (raw === undefined && values.has(name) && lookup(name) === undefined) continue;
    const used = new Set<Part>();
    const known: Lookup = other => {
      const outer = lookup(other);
      const value = outer === undefined ? (values.get(other) ?? null) : null;
      for (const part of [{ name: other, value }, ...(value === null ? [] : (parts.get(other) ?? []))]) used.add(part);
      return outer ?? value ?? undefined;
    };
    try {
      values.set(name, raw === undefined ? null : valueOf(raw, known));
      parts.set(name, [...used]);
    } catch (error) {
      const message = `line ${line}: the value of ${name} is malformed, or uses an unset variable`;
      throw error instanceof OrdealError ? error : new Error(message);
    }
  }
  return values;
}

function valueOf(raw: string, lookup: Lookup): string {
  const [, quote, inner = ''] = /^(['"])((?:(?!\1)[^\\]|\\.)*)\1\s*(?:#.*)?$/s.exec(raw) ?? [];
  if (quote === "'") return inner.replaceAll("\\'", "'");
  if (quote === undefined && /^['"]/.test(raw)) throw new Error('the quotes do not match');
  if (quote === undefined) return interpolate(raw.replace(/ #.*$/, '').trim(), lookup);
  const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', $: '$$' };
  return interpolate(
    inner.replaceAll(/\\([ntr$"\\])/g, (_, letter: string) => escapes[letter] ?? letter),
    lookup,
  );
}
