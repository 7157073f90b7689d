/**
 * Puts the seccomp wrapper (`wrapper/`) in front of a container's entry point. The image is not changed.
 */
import type Docker from 'dockerode';
import { present } from '../../../base/assert.ts';
import { OrdealError } from '../../../base/errors.ts';
import { packageFile } from '../../../base/package-files.ts';
import { type GivenFile, type GiveOptions, giveFile } from '../container/give-file.ts';
import { ensureImage, type ImageOptions } from '../engine/image.ts';
import type { PodParts } from '../pod/pod.ts';
import type { PodSpec } from '../spec.ts';
import { controlFolder, createChannel } from './channel.ts';

const wrapper: GivenFile = {
  image: { name: 'wrapper', build: { directory: packageFile('src/runtime/docker/points/wrapper') } },
  path: '/ordeal-wrapper',
};

type ImageCommand = Partial<Pick<Docker.ImageInspectInfo['Config'], 'Entrypoint' | 'Cmd'>>;

/** Builds the wrapper. Resolves with why this engine cannot have it, or null. */
export async function whyNoWrapper(options: ImageOptions): Promise<string | null> {
  const { KernelVersion: version } = await options.docker.version();
  const isOld = /^([1-4]|5\.[0-4])\./.test(version);
  if (isOld) return `it needs Linux 5.5, and the engine runs on ${version}`;
  try {
    await ensureImage(wrapper.image, options);
    return null;
  } catch (error) {
    if (options.signal.aborted || !(error instanceof OrdealError)) throw error;
    return error.message;
  }
}

export function wrapped(spec: PodSpec, image: ImageCommand): PodSpec {
  const { capAdd = [] } = spec;
  // The wrapper needs SYS_PTRACE to see the files of a store that changes its user. The store does not inherit it.
  const ptrace = capAdd.some(name => /^(CAP_)?(SYS_PTRACE|ALL)$/i.test(name)) ? 'keep-ptrace' : 'drop-ptrace';
  return {
    ...spec,
    entrypoint: [wrapper.path, present(spec.data).path, controlFolder, ptrace],
    command: commandLine(spec, image),
    capAdd: [...capAdd, 'SYS_PTRACE'],
    // The wrapper is an init process itself.
    init: false,
  };
}

/** Docker's rules: an entry point of one's own also discards the image's command, and `['']` means none. */
function commandLine({ entrypoint, command = [] }: PodSpec, image: ImageCommand): readonly string[] {
  const program = entrypoint ?? [image.Entrypoint ?? []].flat();
  const words = command.length > 0 || entrypoint?.length ? command : (image.Cmd ?? []);
  return [...(program.join('') === '' ? [] : program), ...words];
}

/** Call before the nodes start. Resolves with why one of them cannot, or null. */
export async function installWrapper(
  nodes: readonly PodParts[],
  options: Omit<GiveOptions, 'containers'>,
): Promise<string | null> {
  const containers = new Map<string, Docker.Container>();
  for (const { node, holder, container, upgraded } of nodes.filter(({ isWrapped }) => isWrapped)) {
    await holder.shell.run(createChannel);
    containers.set(node.name, container);
    if (upgraded) containers.set(`${node.name} (upgraded)`, upgraded);
  }
  if (containers.size === 0) return null;
  const [refusal] = await giveFile(wrapper, { ...options, containers });
  return refusal ? `${refusal[0]} cannot run the wrapper: ${refusal[1]}` : null;
}
