/**
 * What the engine gets of a folder to build an image from: what `docker build` would send. dockerode can pack a folder too, but applies
 * `.dockerignore` only to its top level.
 */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import dockerignore from '@balena/dockerignore';
import { type Headers, pack } from 'tar-stream';
import { exitCode, OrdealError } from '../../../base/errors.ts';
import type { ImageSpec } from '../spec.ts';

export type Build = NonNullable<ImageSpec['build']>;

type Entry = Headers & { readonly content?: string };

/** The name under which the engine gets the Dockerfile, which may be ignored, or outside of the folder. */
export const sentDockerfile = '.ordeal.Dockerfile';

export function dockerfileOf({ directory, dockerfile = 'Dockerfile' }: Build): string {
  return resolve(directory, dockerfile);
}

/** Covers the names, modes and contents of all that the engine gets, and the options of the build. */
export function digestOf(build: Build): string {
  const { directory, ...rest } = build;
  const hash = createHash('sha256').update(JSON.stringify(rest));
  try {
    for (const { mtime: _, ...entry } of entriesOf(build)) {
      hash.update(JSON.stringify(entry));
      if (entry.size) hash.update(readFileSync(join(directory, entry.name)));
    }
  } catch (error) {
    throw new OrdealError(`no image can be built from this folder: ${(error as Error).message}`, {
      code: 'IMAGE_BUILD_FAILED',
      place: { file: directory },
      exit: exitCode.unavailable,
      cause: error,
    });
  }
  return hash.digest('hex').slice(0, 12);
}

/** Reads the files as fast as the engine takes them. */
export function archiveOf(build: Build): NodeJS.ReadableStream {
  const tar = pack();
  async function fill(): Promise<void> {
    for (const { content, ...entry } of entriesOf(build)) {
      // A file may grow meanwhile.
      if (entry.size)
        await pipeline(createReadStream(join(build.directory, entry.name), { end: entry.size - 1 }), tar.entry(entry));
      else tar.entry(entry, content ?? '');
    }
    tar.finalize();
  }
  fill().catch((error: Error) => tar.destroy(error));
  return tar;
}

/** Earlier runs keep their files here. With them in the image, each run would have to build it again. */
const recordings = '.ordeal';

function* entriesOf(build: Build): Iterable<Entry> {
  const { directory } = build;
  const file = join(directory, '.dockerignore');
  const rules = existsSync(file) ? readFileSync(file, 'utf8') : '.dockerignore';
  // The library would take these signs for those of a regular expression, and `**.key` for `**/.key`.
  const patterns = rules
    .replaceAll(/(?<!\\)[+()|{}]/g, '\\$&')
    .replaceAll(/^(\s*!?)(?:\.?\/)*\*\*(?=[^/*\s])/gm, '$1**/*');
  const ignored = dockerignore.default({ ignorecase: false }).add(patterns);
  // Its own cache would find a file named `constructor` in the prototype.
  Object.assign(ignored, { _cache: Object.create(null) });
  // An ignored folder may be huge or unreadable, so it is entered only if an exception can lie inside of a folder.
  const hasInnerException = /^\s*!.*(\/|\*\*)/m.test(rules);
  function* inside(folder: string): Iterable<Entry> {
    for (const child of readdirSync(join(directory, folder)).toSorted()) {
      const name = posix.join(folder, child);
      const isSent = !ignored.ignores(name);
      if (child === recordings || name === '.dockerignore' || !(isSent || hasInnerException)) continue;
      const path = join(directory, name);
      const stats = lstatSync(path);
      const entry = { name, mode: stats.mode & 0o7777, mtime: stats.mtime };
      if (isSent && stats.isFile()) yield { ...entry, type: 'file', size: stats.size };
      if (isSent && stats.isSymbolicLink()) yield { ...entry, type: 'symlink', linkname: readlinkSync(path) };
      if (isSent && stats.isDirectory()) yield { ...entry, type: 'directory' };
      if (stats.isDirectory()) yield* inside(name);
    }
  }
  // The engine removes these two itself if they are ignored.
  yield { name: sentDockerfile, content: readFileSync(dockerfileOf(build), 'utf8') };
  yield { name: '.dockerignore', content: `${rules}\n${sentDockerfile}\n` };
  yield* inside('');
}
