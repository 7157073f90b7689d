/**
 * Nemeses by name or path: those of the package are in `nemesis/`, and users write their own files in the same format.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { unknownName } from '../../base/by-name.ts';
import { OrdealError } from '../../base/errors.ts';
import { packageFile } from '../../base/package-files.ts';
import type { FaultKind } from '../../fault/fault.ts';
import type { Nemesis } from '../../fault/schedule.ts';
import { parseYaml } from '../yaml/document.ts';
import { checkNemesis } from './schema.ts';

const folder = packageFile('nemesis');

/**
 * The nemesis of this name, or in the file at this path (`.yaml`, `.yml`), which may name the user's own kinds of
 * faults. Throws `UNKNOWN_NEMESIS`, `INVALID_NEMESIS`.
 */
export function nemesisByName(nameOrPath: string, ownKinds?: readonly FaultKind[]): Nemesis {
  if (/\.ya?ml$/i.test(nameOrPath)) {
    const name = basename(nameOrPath).replace(/\.ya?ml$/i, '');
    return parseNemesis({ text: readText(nameOrPath), file: nameOrPath, name }, ownKinds);
  }
  const names = nemesisNames();
  if (names.includes(nameOrPath)) return shipped(nameOrPath);
  throw unknownName({ kind: 'nemesis', name: nameOrPath, more: 'or give the path of a .yaml file' }, names);
}

/** The nemeses of the package, sorted by name, each with the first sentence of its hypothesis. */
export function listNemeses(): readonly { readonly name: string; readonly summary: string }[] {
  return nemesisNames().map(name => ({ name, summary: firstSentence(shipped(name).hypothesis) }));
}

export interface NemesisText {
  readonly text: string;
  /** The name of the file for the places of errors. */
  readonly file: string;
  readonly name: string;
}

/** Throws `INVALID_YAML` or `INVALID_NEMESIS`. */
export function parseNemesis({ text, file, name }: NemesisText, ownKinds?: readonly FaultKind[]): Nemesis {
  return checkNemesis(parseYaml(text, file), name, ownKinds);
}

function shipped(name: string): Nemesis {
  const file = `${name}.yaml`;
  return parseNemesis({ text: readText(join(folder, file)), file: `nemesis/${file}`, name });
}

export function nemesisNames(): string[] {
  return readdirSync(folder)
    .filter(file => file.endsWith('.yaml'))
    .map(file => file.slice(0, -'.yaml'.length))
    .toSorted();
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    const reason =
      (error as NodeJS.ErrnoException).code === 'ENOENT' ? 'there is no such file' : (error as Error).message;
    throw new OrdealError(`cannot read the nemesis ${path}: ${reason}`, { code: 'UNKNOWN_NEMESIS', cause: error });
  }
}

function firstSentence(text: string): string {
  return /^.*?[.!?](?=\s|$)/.exec(text)?.[0] ?? text;
}
