/** Which stores, or pairs of runs, the tests take. All of them would take hours, so a change gets those whose own source it touches. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { DockerDescription } from '../../src/system/docker/description.ts';
import { usualPod } from '../../src/system/docker/usual-pod.ts';
import { isChanged } from '../requested.ts';
import { clusterFolderOf } from '../stores/folder-of.ts';

export interface Candidate {
  /** `etcd`, or `t3-etcd-disk.yaml` */
  readonly name: string;
  /** Paths of the source that only this one and others like it need. */
  readonly source: readonly string[];
}

export interface Choice {
  /** Taken for every change, to test the code that all stores share. */
  readonly usual: string;
  /** What the user wants instead: `all`, or names up to their first hyphen, such as `t1,t7`. */
  readonly named: string | undefined;
}

export function chosen(candidates: readonly Candidate[], { usual, named }: Choice): readonly string[] {
  const names = candidates.map(({ name }) => name);
  if (named === 'all') return names;
  const wanted = named?.split(',');
  if (wanted) return names.filter(name => wanted.some(each => name === each || name.startsWith(`${each}-`)));
  return candidates.filter(({ name, source }) => name === usual || isChanged(source)).map(({ name }) => name);
}

/** The cluster of a store, and the clients that it imports, its own or another store's. */
export function sourceOf(store: string): readonly string[] {
  const path = clusterFolderOf(store);
  const folder = fileURLToPath(new URL(`../../${path}`, import.meta.url));
  const files = readdirSync(folder).filter(name => name.endsWith('.ts'));
  const texts = files.map(name => readFileSync(join(folder, name), 'utf8'));
  const imported = texts.flatMap(text => text.match(/(?<=from ')[.\w/]+\/client\//g) ?? []);
  return [path, ...imported.map(client => join(path, client)).filter(client => client.startsWith('src/stores/'))];
}

/** A server that is compiled takes longer than all other tests, so a change to a client does not take it. */
export function isCompiled(store: DockerDescription, settings: object = {}): boolean {
  const { image, upgradeTo } = usualPod(store, settings);
  return (image.go ?? upgradeTo?.go) !== undefined;
}
