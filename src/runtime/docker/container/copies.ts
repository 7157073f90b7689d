/**
 * Folders and files of the host that a container may write to. Each run has copies of them, which are removed with it: so it
 * neither finds what an earlier run has written, nor changes what belongs to the user. What is mounted only for reading is not
 * copied.
 *
 * A container of the engine copies, because the engine may be on another machine.
 */
import { existsSync } from 'node:fs';
import type Docker from 'dockerode';
import { OrdealError } from '../../../base/errors.ts';
import type { ImageOptions } from '../engine/image.ts';
import { type OwnContainer, pathOnHost } from '../engine/own-container.ts';
import { labelsOf } from '../labels.ts';
import { createOwnVolume } from '../ownership.ts';
import type { ContainerSpec } from '../spec.ts';

/** What is mounted in place of a path of the host: a volume, or a file in one. */
export type Copies = ReadonlyMap<string, string>;

export interface CopyOptions extends ImageOptions {
  readonly run: string;
  /** An image with a shell. */
  readonly image: string;
  readonly inside: OwnContainer | null;
  readonly onNote?: (sentence: string) => void;
}

/** Copies what these containers may write to. Throws `DANGEROUS_VOLUME`, `CANNOT_COPY`. */
export async function copyForRun(specs: readonly ContainerSpec[], options: CopyOptions): Promise<Copies> {
  const mounts = specs.flatMap(spec => spec.volumes ?? []);
  const danger = mounts.map(dangerOf).find(found => found !== null);
  if (danger) throw danger;
  const volumes = mounts.map(partsOf);
  // Docker would make a folder in place of a missing path, and leave it there.
  const own = volumes.filter(({ source, isReadOnly }) => source.startsWith('/') && !(isReadOnly && existsSync(source)));
  const sources = [...new Set(own.map(({ source }) => source))];
  const translated = translate(
    volumes.map(({ source }) => source),
    options,
  );
  const copied = sources.map(async (source, index) => {
    const volume = `ordeal-${options.run}-copy-${index + 1}`;
    return [source, await copy(translated.get(source) ?? source, volume, options)] as const;
  });
  return new Map([...translated, ...(await Promise.all(copied))]);
}

/** When ordeal runs in a container, the engine knows its files by other paths, or not at all. */
function translate(sources: readonly string[], { inside, onProgress, onNote }: CopyOptions): Copies {
  const paths = new Map<string, string>();
  if (!inside) return paths;
  for (const source of new Set(sources.filter(path => path.startsWith('/')))) {
    const path = pathOnHost(source, inside);
    const note = `${source} is not on a volume of ordeal's container, so the nodes get that path of the engine's host`;
    if (path !== null) paths.set(source, path);
    else for (const tell of [onProgress, onNote]) tell?.(note);
  }
  return paths;
}

/**
 * A store that is being broken on purpose must not reach the whole host: neither its file system, nor the engine's socket,
 * which gives the same power even if it is mounted for reading.
 */
export function dangerOf(volume: string): OrdealError | null {
  const { source, isReadOnly } = partsOf(volume);
  const isRoot = /^\/+$/.test(source) && !isReadOnly;
  if (!isRoot && !/\/(docker|containerd|podman)\.sock$/.test(source)) return null;
  return new OrdealError(`a container that mounts ${source} would control the host`, {
    code: 'DANGEROUS_VOLUME',
    hint: isRoot ? 'mount only the folders that it needs, or append :ro' : 'remove this volume',
  });
}

/** The parts of `source:/target:ro`. */
export function partsOf(volume: string) {
  const [source = '', target = '', mode] = volume.split(':');
  return { source, target, isReadOnly: mode?.split(',').includes('ro') ?? false };
}

const script = `
if [ -d /from ]; then cp -a /from/. /to
elif [ -f /from ]; then cp -a /from /to/file && exit 3
else exit 4
fi`;

async function copy(source: string, volume: string, options: CopyOptions): Promise<string> {
  const { docker, run, image, signal, onProgress, onNote } = options;
  const labels = labelsOf({ run, role: 'data' });
  await createOwnVolume(docker, { run, role: 'data' }, { Name: volume });
  let container: Docker.Container;
  try {
    container = await docker.createContainer({
      Image: image,
      Labels: labels,
      Entrypoint: ['bash', '-c', script],
      HostConfig: {
        NetworkMode: 'none',
        Mounts: [
          { Type: 'bind', Source: source, Target: '/from', ReadOnly: true },
          { Type: 'volume', Source: volume, Target: '/to' },
        ],
      },
    });
  } catch (error) {
    if (!/source path does not exist/.test((error as Error).message)) throw error;
    for (const tell of [onProgress, onNote]) tell?.(`${source} does not exist, so an empty folder takes its place`);
    return volume;
  }
  onProgress(`copying ${source}, so that the run does not change it`);
  await container.start();
  const { StatusCode: status } = (await container.wait({ abortSignal: signal })) as { readonly StatusCode: number };
  if (status === 0 || status === 3) {
    await container.remove();
    return status === 0 ? volume : `${(await docker.getVolume(volume).inspect()).Mountpoint}/file`;
  }
  const why = status === 4 ? 'is neither a folder nor a file' : `cannot be copied (${await lastLine(container)})`;
  throw new OrdealError(`${source} ${why}, so the run cannot have a copy of it`, {
    code: 'CANNOT_COPY',
    hint: `mount it read-only: ${source}:...:ro`,
  });
}

async function lastLine(container: Docker.Container): Promise<string> {
  const output = await container.logs({ stderr: true, tail: 1 });
  // Eight bytes say which stream it was, and how long the line is.
  return output.toString('utf8', 8).trim();
}
