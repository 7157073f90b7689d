/** Refuses placeholders that look misspelt: they would be sent as they stand. */
import { type Field, invalidValue, withEachText } from '../yaml/field.ts';

/** Finds a misspelt placeholder in a text, with the likely correction. */
export type FindMisspelt = (text: string) => { readonly written: string; readonly meant: string } | null;

/** Checks every text in this field. */
export function refuseMisspelt(field: Field | undefined, find: FindMisspelt): void {
  if (!field) return;
  withEachText(field, (text, at) => {
    const found = find(text);
    if (found === null) return text;
    throw invalidValue(at, `there is no placeholder {${found.written}}`, `did you mean ${found.meant}?`);
  });
}
