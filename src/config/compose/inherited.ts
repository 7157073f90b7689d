/**
 * `extends`: a service begins with the keys of another one in the same file. As in Docker Compose, maps are merged, lists are
 * appended, and everything else is replaced.
 */
import { isJsonObject } from '../../base/json-object.ts';
import type { DocumentPath } from '../yaml/document.ts';
import { type Field, invalidKey, invalidValue, memberOf, someTextOf } from '../yaml/field.ts';

/** What helps against each key that refers to another file. */
export const oneFileHint = 'write all of it into one file with: docker compose config >whole.yaml';

/** The map of all services, in which each has what it takes from others. */
export function withInherited(services: Field): Field {
  if (!isJsonObject(services.value)) return services;
  const complete = (name: string, waiting: readonly string[]): unknown => {
    const service = memberOf(services, name);
    const from = isJsonObject(service.value) ? memberOf(service, 'extends') : null;
    if (!from?.value) return service.value;
    const base = isJsonObject(from.value) ? memberOf(from, 'service') : from;
    if (isJsonObject(from.value) && memberOf(from, 'file').value !== undefined) {
      throw invalidKey(from, 'extends cannot take a service from another file', oneFileHint);
    }
    const other = someTextOf(base);
    if (memberOf(services, other).value === undefined) throw invalidValue(base, `there is no service "${other}"`);
    if (waiting.includes(other)) throw invalidValue(base, `${name} and ${other} extend each other`);
    return merged(complete(other, [...waiting, name]), service.value, []);
  };
  const all = Object.keys(services.value).map(name => [name, complete(name, [name])]);
  return withValue(services, Object.fromEntries(all));
}

/** A position in a joined list is not that in the file, so an error points to the whole list. */
function withValue(services: Field, value: unknown): Field {
  const inFile = (path: DocumentPath): DocumentPath => {
    const list = path.slice(
      0,
      path.findIndex(part => typeof part === 'number'),
    );
    const listIn = (all: Field) => list.slice(services.path.length).reduce(memberOf, all).value;
    const joined = listIn({ ...services, value });
    return Array.isArray(joined) && joined !== listIn(services) ? list : path;
  };
  const { document } = services;
  const places = {
    placeOfKey: (path: DocumentPath) => document.placeOfKey(inFile(path)),
    placeOfValue: (path: DocumentPath) => document.placeOfValue(inFile(path)),
  };
  return { ...services, value, document: { ...document, ...places } };
}

/** Lists that are one value, and not many. */
const whole = ['command', 'entrypoint', 'test'];
/** Lists that may be written as their only element. */
const oneOrMore = ['tmpfs', 'env_file'];

function merged(base: unknown, own: unknown, path: readonly string[]): unknown {
  if (own === undefined) return base;
  if (base && oneOrMore.includes(path.join('.'))) return [...new Set([base, own ?? []].flat())];
  if (Array.isArray(base) && Array.isArray(own) && !whole.includes(path.at(-1) ?? '')) return [...base, ...own];
  if (path.at(-1) === 'environment' && Array.isArray(base) !== Array.isArray(own)) {
    return merged(pairs(base), pairs(own), path);
  }
  if (!isJsonObject(base) || !isJsonObject(own)) return own;
  const keys = new Set([...Object.keys(base), ...Object.keys(own)]);
  return Object.fromEntries([...keys].map(key => [key, merged(base[key], own[key], [...path, key])]));
}

function pairs(environment: unknown): unknown {
  if (!isJsonObject(environment)) return environment;
  return Object.entries(environment).map(([name, value]) => (value === null ? name : `${name}=${value as string}`));
}
