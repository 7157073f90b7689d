/** Saves the history of nights for a command, and says so if that fails. */
import { saveNights } from '../journal/nights/file.ts';
import type { Nights } from '../journal/nights/schema.ts';

export function nightsKeeper(file: string | undefined): (nights: Nights) => void {
  return nights => {
    const problem = file === undefined ? undefined : saveNights(file, nights);
    if (problem !== undefined) process.stderr.write(`${problem}\n`);
  };
}
