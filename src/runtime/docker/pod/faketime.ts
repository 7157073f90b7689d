/** Makes nodes load the libfaketime of their image, with an offset that the holder can change. */
import type Docker from 'dockerode';
import { packageFile } from '../../../base/package-files.ts';
import { statOf } from '../container/container-files.ts';
import { type GivenFile, type GiveOptions, giveFile } from '../container/give-file.ts';
import { labelsOf } from '../labels.ts';
import { findFaketime, type PodSpec } from '../spec.ts';
import { clockFile } from './controls.ts';
import { holderClock } from './holder.ts';
import type { PodParts } from './pod.ts';

interface Search {
  readonly docker: Docker;
  readonly run: string;
  readonly image: string;
}

const folders = ['lib/x86_64-linux-gnu', 'lib/aarch64-linux-gnu', 'lib', 'lib64', 'local/lib'];
const candidates = ['libfaketimeMT.so.1', 'libfaketime.so.1'].flatMap(file =>
  folders.flatMap(folder => [`/usr/${folder}/faketime/${file}`, `/usr/${folder}/${file}`]),
);

/** On the volume with the offset, so that a read-only image gets it too. */
const offsetReader: GivenFile = {
  image: { name: 'offset-reader', build: { directory: packageFile('src/runtime/docker/pod/offset-reader') } },
  path: `${holderClock}/offset-reader.so`,
};

/** libfaketime reads the file by itself in a program that has its own `getenv`, or another architecture. */
export function faketimeEnvironment(
  library: string,
  { environment }: PodSpec,
  image: { readonly Env?: readonly string[] | null },
): Readonly<Record<string, string>> {
  const prefix = 'LD_PRELOAD=';
  const own = environment?.['LD_PRELOAD'] ?? image.Env?.findLast(each => each.startsWith(prefix))?.slice(prefix.length);
  return {
    // An allocator or a sanitizer of the store must stay first.
    LD_PRELOAD: [own, offsetReader.path, library].filter(Boolean).join(' '),
    FAKETIME_TIMESTAMP_FILE: `${holderClock}/${clockFile}`,
    FAKETIME_NO_CACHE: '1',
  };
}

/** Call before the nodes start. */
export async function prepareClocks(
  nodes: readonly PodParts[],
  options: Omit<GiveOptions, 'containers'>,
): Promise<void> {
  const skewed = nodes.filter(({ spec }) => spec.faketimeLibrary !== undefined);
  if (skewed.length === 0) return;
  await Promise.all(skewed.map(({ holder }) => holder.shell.run(`echo '+0' >${holderClock}/${clockFile}`)));
  const containers = new Map(skewed.map(({ node, holder }) => [node.name, holder.container]));
  const [refusal] = await giveFile(offsetReader, { ...options, containers });
  if (refusal) throw new Error(`cannot prepare the clock of ${refusal[0]}: ${refusal[1]}`);
}

/** Replaces `findFaketime` with the path of the library, or removes it when the image has none. Runs nothing in the image. */
export async function withFaketimeFound(spec: PodSpec, { docker, run, image }: Search): Promise<PodSpec> {
  const { faketimeLibrary, ...others } = spec;
  if (faketimeLibrary !== findFaketime) return spec;
  const container = await docker.createContainer({
    Image: image,
    Cmd: ['true'],
    Labels: labelsOf({ run, role: 'data' }),
  });
  try {
    for (const path of candidates) if (await statOf(container, path)) return { ...others, faketimeLibrary: path };
    return others;
  } finally {
    await container.remove({ v: true });
  }
}
