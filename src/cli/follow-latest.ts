/**
 * Some copies turn the link `latest` into a file that holds its target, as Git does where it makes no symbolic links.
 */
import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { orElse } from '../base/or-else.ts';

const longestTarget = 4096;

/** The run that such a file names, and any other path as it is. */
export function followLatest(path: string): string {
  const stats = basename(path) === 'latest' ? orElse(() => statSync(path), null) : null;
  if (!stats?.isFile() || stats.size > longestTarget) return path;
  const [, folder, name] = /^(runs|trials)[/\\](\w[^/\\\n]*)$/.exec(readFileSync(path, 'utf8').trim()) ?? [];
  return folder === undefined || name === undefined ? path : join(dirname(path), folder, name);
}
