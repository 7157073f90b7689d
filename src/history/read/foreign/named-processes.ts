/**
 * Processes whose names are texts: `"reader"`. They are clients like others, and get the numbers after the largest one in
 * the file. That is known only at the end; until then they count down from the largest number that there can be.
 */
import { enumerate } from '../../../base/text.ts';
import { columnsOf, outcomeCodes } from '../../columns/columns.ts';
import type { Operations } from '../../history.ts';
import { Malformed } from '../../malformed.ts';
import { maximumProcess } from '../../record/members.ts';

export class NamedProcesses {
  private readonly names: string[] = [];

  /** A text of digits is a number. */
  numberOf(name: string): number {
    if (/^\d+$/.test(name)) return Number(name);
    const place = this.names.indexOf(name);
    return maximumProcess - (place < 0 ? this.names.push(name) - 1 : place);
  }

  /** The error with the name of the process instead of its number. */
  inWords({ message, details }: Malformed): Malformed {
    const named = message.replace(/process (\d+)/, (words, number) => {
      const name = this.names[maximumProcess - Number(number)];
      return name === undefined ? words : `process ${JSON.stringify(name)}`;
    });
    return new Malformed(named, details);
  }

  /** Gives them their numbers. Returns a sentence that says which; nothing when there are none. */
  renumber(operations: Operations): readonly string[] {
    const { names } = this;
    if (names.length === 0) return [];
    const { process } = columnsOf(operations);
    const least = maximumProcess - names.length + 1;
    const first = process.reduce((most, number) => (number < least && number > most ? number : most), -1) + 1;
    for (const [place, number] of process.entries()) {
      if (number >= least) process[place] = first + maximumProcess - number;
    }
    return [enumerate(names.map((name, place) => `${JSON.stringify(name)} is process ${first + place}`))];
  }
}

/**
 * An `info` operation stays open, so if its process continues, the operation moves to a process of its own. Returns whether any did.
 */
export function detachOpenOperations(operations: Operations): boolean {
  const { process, outcome } = columnsOf(operations);
  const first = outcome.indexOf(outcomeCodes.info);
  if (first < 0) return false;
  const later = new Set<number>();
  const open: number[] = [];
  for (let id = process.length - 1; id >= first; id--) {
    if (!later.has(process[id] as number)) later.add(process[id] as number);
    else if (outcome[id] === outcomeCodes.info) open.push(id);
  }
  if (open.length === 0) return false;
  const used = new Set(process);
  let free = 0;
  for (const id of open.toReversed()) {
    while (used.has(free)) free++;
    process[id] = free++;
  }
  return true;
}
