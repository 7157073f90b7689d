/**
 * Which stores, or pairs of runs, the tests take: all of them would take too long. Those come first whose source was changed within the last
 * day; the others are drawn by the commit, so that each has its turn.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaSync } from 'execa';
import type { DockerDescription } from '../../src/system/docker/description.ts';
import { usualPod } from '../../src/system/docker/usual-pod.ts';
import { folderOf } from '../system/folder-of.ts';

export interface Candidate {
  /** `etcd`, or `t3-etcd-disk.yaml` */
  readonly name: string;
  /** Paths of the source that only this one and others like it need. */
  readonly source: readonly string[];
}

export interface DrawOptions {
  /** How many are drawn. */
  readonly count: number;
  /** What the user wants instead: `all`, or names up to their first hyphen, such as `t1,t7`. */
  readonly named: string | undefined;
}

export function drawn(candidates: readonly Candidate[], { count, named }: DrawOptions): readonly string[] {
  const names = candidates.map(({ name }) => name);
  if (named === 'all') return names;
  const wanted = named?.split(',');
  if (wanted) return names.filter(name => wanted.some(each => name === each || name.startsWith(`${each}-`)));
  const [commit, dayBefore] = [git('rev-parse', 'HEAD'), Number(git('log', '-1', '--format=%ct')) - 24 * 3600];
  const changed = git('log', '--name-only', '--format=', `--since=${dayBefore}`).split('\n');
  const place = ({ name, source }: Candidate): string => {
    const isTouched = changed.some(path => source.some(own => path.startsWith(own)));
    const chance = createHash('sha256').update(`${commit} ${name}`).digest('hex');
    return `${isTouched ? 0 : 1} ${chance}`;
  };
  return candidates
    .toSorted((left, right) => place(left).localeCompare(place(right)))
    .slice(0, count)
    .map(({ name }) => name);
}

/** The clone may belong to another user. Where it has no history, the answer is empty, and all are drawn by their names. */
function git(...words: readonly string[]): string {
  return (
    execaSync('git', ['-c', 'safe.directory=*', ...words], { cwd: import.meta.dirname, reject: false }).stdout ?? ''
  );
}

/** The folder of a store and those of the protocols that it imports. */
export function sourceOf(store: string): readonly string[] {
  const path = folderOf(store);
  const folder = fileURLToPath(new URL(`../../${path}`, import.meta.url));
  const files = readdirSync(folder).filter(name => name.endsWith('.ts'));
  const texts = files.map(name => readFileSync(join(folder, name), 'utf8'));
  return [path, ...texts.flatMap(text => Array.from(text.matchAll(/client\/\w+\//g), ([client]) => `src/${client}`))];
}

/** A server that is compiled takes longer than all other tests, so it is only taken by its name. */
export function isCompiled(store: DockerDescription, chosen: object = {}): boolean {
  const { image, upgradeTo } = usualPod(store, chosen);
  return (image.go ?? upgradeTo?.go) !== undefined;
}
