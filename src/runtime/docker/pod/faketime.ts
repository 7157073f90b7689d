/** Finds libfaketime in an image, without running anything in it. */
import type Docker from 'dockerode';
import { statOf } from '../container/container-files.ts';
import { labelsOf } from '../labels.ts';
import { findFaketime, type PodSpec } from '../spec.ts';

interface Search {
  readonly docker: Docker;
  readonly run: string;
  readonly image: string;
}

const folders = ['lib/x86_64-linux-gnu', 'lib/aarch64-linux-gnu', 'lib', 'lib64', 'local/lib'];
const candidates = ['libfaketimeMT.so.1', 'libfaketime.so.1'].flatMap(file =>
  folders.flatMap(folder => [`/usr/${folder}/faketime/${file}`, `/usr/${folder}/${file}`]),
);

/** Replaces `findFaketime` with the path of the library, or removes it when the image has none. */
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
