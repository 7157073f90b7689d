/**
 * Puts the seccomp wrapper (`wrapper/`) in front of a container's entry point. The image is not changed.
 */
import type Docker from 'dockerode';
import { OrdealError } from '../../../base/errors.ts';
import { packageFile } from '../../../base/package-files.ts';
import { type GivenFile, type GiveOptions, giveFile } from '../container/give-file.ts';
import { ensureImage } from '../engine/image.ts';
import type { PodParts } from '../pod/pod.ts';
import { dataPaths, type PodSpec } from '../spec.ts';
import { remembered } from '../trials/remembered.ts';
import { type TrialOptions, withTrialContainer } from '../trials/trials.ts';
import { controlFolder, createChannel } from './channel.ts';

const wrapper: GivenFile = {
  image: { name: 'wrapper', build: { directory: packageFile('src/runtime/docker/points/wrapper') } },
  path: '/ordeal-wrapper',
};

type ImageCommand = Partial<Pick<Docker.ImageInspectInfo['Config'], 'Entrypoint' | 'Cmd'>>;

/** Builds the wrapper and tries it. Resolves with why this engine cannot have it, or null. */
export async function whyNoWrapper(options: TrialOptions): Promise<string | null> {
  try {
    const image = await ensureImage(wrapper.image, { ...options, docker: options.engine.docker });
    const attempt = async (): Promise<Tried> => ({ image, reason: await tryWrapper(options) });
    const isFinal = (tried: Tried): boolean => tried.image === image && tried.reason === null;
    return (await remembered({ ...options, name: 'wrapper', attempt, isFinal })).reason;
  } catch (error) {
    if (options.signal.aborted || !(error instanceof OrdealError)) throw error;
    return error.message;
  }
}

interface Tried {
  readonly image: string;
  readonly reason: string | null;
}

const trialSeconds = 60;

/** The kernel may be too old, or may have given its one seccomp listener to another program. */
function tryWrapper(options: TrialOptions): Promise<string | null> {
  const start = `exec ${wrapper.path} /tmp ${controlFolder} drop-ptrace timeout ${trialSeconds} sh -c 'echo >/tmp/file'`;
  const settings = {
    Entrypoint: ['bash', '-c', `mkdir ${controlFolder} && ${createChannel} && ${start}`],
    Tty: true,
    HostConfig: { CapAdd: ['SYS_PTRACE'], LogConfig: { Type: 'json-file', Config: {} } },
  };
  return withTrialContainer(settings, options, async container => {
    const containers = new Map([['trial', container]]);
    const [refusal] = await giveFile(wrapper, { ...options, docker: options.engine.docker, containers });
    if (refusal) return `a container cannot run the wrapper: ${refusal[1]}`;
    await container.start();
    const { StatusCode: code } = (await container.wait({ abortSignal: options.signal })) as { StatusCode: number };
    if (code === 0) return null;
    const output = await container.logs({ stdout: true, stderr: true });
    return output.toString().trim() || `the wrapper exits with code ${code}`;
  });
}

export function wrapped(spec: PodSpec, image: ImageCommand): PodSpec {
  const { capAdd = [] } = spec;
  // The wrapper needs SYS_PTRACE to see the files of a store that changes its user. The store does not inherit it.
  const ptrace = capAdd.some(name => /^(CAP_)?(SYS_PTRACE|ALL)$/i.test(name)) ? 'keep-ptrace' : 'drop-ptrace';
  return {
    ...spec,
    entrypoint: [wrapper.path, dataPaths(spec).join(':'), controlFolder, ptrace],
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
