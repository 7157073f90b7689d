/** Refuses placeholders that look misspelt: they would be sent as they stand. */
import { isJsonObject } from '../../base/json-object.ts';
import { elementsOf, entriesOf, type Field, invalidValue } from '../yaml/field.ts';

/** Finds a misspelt placeholder in a text, with the likely correction. */
export type FindMisspelt = (text: string) => { readonly written: string; readonly meant: string } | null;

/** Checks every text in this field, also the keys of its maps. */
export function refuseMisspelt(field: Field | undefined, find: FindMisspelt): void {
  if (!field) return;
  const { value, path } = field;
  for (const text of [path.at(-1), value]) {
    const found = typeof text === 'string' && find(text);
    if (found) throw invalidValue(field, `there is no placeholder {${found.written}}`, `did you mean ${found.meant}?`);
  }
  const inner = Array.isArray(value) ? elementsOf(field) : isJsonObject(value) ? entriesOf(field).values() : [];
  for (const each of inner) refuseMisspelt(each, find);
}
