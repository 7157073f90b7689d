/**
 * What the forms of EDN mean as JSON, once the scanner has found them: escapes, characters, numbers, namespaces, sets and pairs.
 */
import { canonicalJson } from '../../../../base/canonical-json.ts';
import { losesDigits } from '../../../json/scan.ts';

const escapes: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n', b: '\b', f: '\f' };
const characters: Readonly<Record<string, string>> = {
  newline: '\n',
  return: '\r',
  space: ' ',
  tab: '\t',
  formfeed: '\f',
  backspace: '\b',
};
const unicode = /^u[0-9a-fA-F]{4}$/;

/** Replaces the escapes of a string. Calls `refuse` with the offset of an unknown one. */
export function unescaped(text: string, refuse: (offset: number, escape: string) => never): string {
  return text.replaceAll(/\\(u[0-9a-fA-F]{4}|[0-3]?[0-7]{1,2}|[^])/g, (whole, escape: string, offset: number) => {
    if (escape === '\\' || escape === '"') return escape;
    if (unicode.test(escape)) return String.fromCharCode(Number.parseInt(escape.slice(1), 16));
    if (/^[0-7]+$/.test(escape)) return String.fromCharCode(Number.parseInt(escape, 8));
    return escapes[escape] ?? refuse(offset, whole);
  });
}

/** Returns the character that is written after a backslash by itself or by name; null when there is none. */
export function characterNamed(name: string): string | null {
  if (/^[^\r\n]$/u.test(name)) return name;
  if (unicode.test(name)) return String.fromCharCode(Number.parseInt(name.slice(1), 16));
  return Object.hasOwn(characters, name) ? characters[name]! : null;
}

const numberToken = /^[+-]?(?:0|[1-9][0-9]*)(?:N|\/[1-9][0-9]*|(?:\.[0-9]*)?(?:[eE][+-]?[0-9]+)?M?)$/;

/** Returns the number, or its text if a double cannot hold it or it is a symbol such as `-`; null when it is neither. */
export function numberIn(token: string): number | string | null {
  if (/^[+-](?:[^0-9]|$)/.test(token)) return token;
  const [, sign, hexadecimal] = /^([+-]?)(0[xX][0-9a-fA-F]+)N?$/.exec(token) ?? [];
  if (hexadecimal) return numberIn(`${sign}${BigInt(hexadecimal)}`);
  if (!numberToken.test(token)) return null;
  const bare = token.replace(/^\+/, '').replace(/[NM]$/, '');
  const number = Number(bare);
  if (bare.includes('/') || Math.abs(number) > Number.MAX_SAFE_INTEGER || losesDigits(bare)) return bare;
  return Object.is(number, -0) ? 0 : number;
}

/** Returns the name of a key in a namespaced map. Keywords and symbols without a namespace get that of the map; `_` stands for none. */
export function inNamespace(
  namespace: string,
  { name, written }: Readonly<Record<'name' | 'written', string>>,
): string {
  if (/^(?:["\\#]|[+-]?[0-9])/.test(written)) return name;
  return /.\//.test(name) ? name.replace(/^_\//, '') : `${namespace}/${name}`;
}

/** Sorts a set, so that equal sets are equal lists. */
export function inOneOrder(set: readonly unknown[]): readonly unknown[] {
  if (set.every(item => typeof item === 'number')) return set.toSorted((left, right) => left - right);
  const named = set.map(item => ({ item, name: typeof item === 'string' ? `"${item}` : canonicalJson(item) }));
  return named.toSorted((left, right) => (left.name < right.name ? -1 : 1)).map(({ item }) => item);
}

/**
 * Clojure prints a Java object as `#object[CLASS ADDRESS TEXT]`. Equal objects differ in their address, so it is dropped. An object is
 * opaque if its text is just another address, as for a byte array.
 */
export function asJavaObject(value: unknown): { readonly value: unknown; readonly isOpaque: boolean } {
  if (!Array.isArray(value) || value.length !== 3) return { value, isOpaque: false };
  const [type, , text] = value as readonly unknown[];
  return { value: [type, text], isOpaque: typeof text === 'string' && text.startsWith(`${String(type)}@`) };
}

/** The tags of pairs of a key and a value. */
export const pairTag = /(?:^|[./])(?:Tuple|tuple|MapEntry|map-entry)$/;

/** Accepts `[k v]` and records with a key and a value. */
export function asPair(value: unknown): readonly unknown[] | null {
  if (Array.isArray(value)) return value.length === 2 ? value : null;
  if (typeof value !== 'object' || value === null) return null;
  const { key, k = key, val, value: full = val, v = full } = value as Readonly<Record<string, unknown>>;
  return k === undefined || v === undefined ? null : [k, v];
}
