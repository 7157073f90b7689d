/**
 * Separates the part of a path that depends on where a project is checked out from the part that the user chose.
 *
 * How it can mislead: two projects with the same files, each run from its own folder, look like two checkouts of one.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { orElse } from '../../base/or-else.ts';

export interface Checkout {
  /** The folder of the configuration within the checkout. Null without a configuration. */
  readonly folder: string | null;
  /** Makes the paths into the checkout relative, wherever they stand in a text. Other paths stay as they are. */
  readonly portable: (text: string) => string;
}

/** `configuration`: the path of a file or folder, as the user gave it. */
export function checkoutOf(configuration: string | undefined): Checkout {
  const here = resolve();
  const own = configuration === undefined ? null : placeOf(configuration);
  const repository = ancestorsOf(here).find(isRepository) ?? here;
  const roots = new Map([
    [repository, relative(here, repository)],
    [here, ''],
    ...(own ? [[own.root, ''] as const] : []),
  ]);
  const spellings = [...roots]
    .flatMap(([root, path]) => spellingsOf(root).map(spelling => ({ spelling, path: path || '.' })))
    .toSorted((one, other) => other.spelling.length - one.spelling.length);
  return {
    folder: own?.folder ?? null,
    portable: text => spellings.reduce((rest, { spelling, path }) => rest.replace(asPrefix(spelling), path), text),
  };
}

/** The root is the nearest repository or the working directory. An absolute path outside both says nothing about the project. */
function placeOf(configuration: string): { readonly root: string; readonly folder: string } {
  const folder = resolve(statSync(configuration).isDirectory() ? configuration : dirname(configuration));
  const root =
    ancestorsOf(folder).find(each => isHere(each) || isRepository(each)) ??
    (isAbsolute(configuration) ? folder : resolve());
  return { root, folder: relative(root, folder) };
}

/** The folder itself comes first. The root of the file system is no checkout. */
function ancestorsOf(folder: string): readonly string[] {
  return dirname(folder) === folder ? [] : [folder, ...ancestorsOf(dirname(folder))];
}

function isRepository(folder: string): boolean {
  return existsSync(join(folder, '.git'));
}

function isHere(folder: string): boolean {
  return orElse(() => realpathSync(folder) === resolve(), false);
}

/** A shell keeps the links in `$PWD`, and a module knows its real path as a URL. */
function spellingsOf(root: string): readonly string[] {
  const { PWD = root } = process.env;
  const real = realpathSync(root);
  return [root, real, pathToFileURL(real).href, ...(isHere(root) && isAbsolute(PWD) && isHere(PWD) ? [PWD] : [])];
}

/** Matches whole names only, at the start of a path. */
function asPrefix(folder: string): RegExp {
  const literal = folder.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
  return new RegExp(String.raw`(?<![\w./-])${literal}(?![^/\s'":,\]}])`, 'g');
}
