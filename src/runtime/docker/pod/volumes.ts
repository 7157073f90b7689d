/** The volumes of a node, which its holder mounts as well: for its data, the offset of its clock, and its wrapper. */
import type { NodeName } from '../../../base/names.ts';
import type { Engine } from '../engine/engine.ts';
import { createOwnVolume, type OwnVolume } from '../ownership.ts';
import { controlFolder } from '../points/channel.ts';
import type { PodSpec } from '../spec.ts';
import { defaultDataBytes, type Holder, holderClock, holderData } from './holder.ts';
import type { OwnDisk } from './own-disks.ts';
import { type MountedDisk, mountOptions } from './real-disk.ts';

export interface Volume extends OwnVolume {
  /** Null for one in memory or on the engine's own disk. */
  readonly disk: OwnDisk | null;
  /** Of the data volume, if it has a limit. */
  readonly sizeBytes?: number;
  readonly inHolder: string;
  readonly inSystem: string;
}

/** The data of a node, on a volume that the run created. Filling, wiping and damaging it need this handle. */
export interface OwnData {
  /** Has the volume at `holderData`, and no folder of the host. */
  readonly shell: Holder['shell'];
  /** Null for a volume in memory or on the engine's own disk. */
  readonly disk: MountedDisk | null;
  /** Null if the volume has no limit, and so must not be filled. */
  readonly sizeBytes: number | null;
}

interface VolumeOptions {
  readonly engine: Engine;
  readonly run: string;
  readonly disk: OwnDisk | null;
  readonly wraps: boolean;
}

const clockBytes = 64 * 1024;
/** A recording has up to 128 MiB of calls, and then a copy of the data folder. */
const journalBytes = 512 * 1024 * 1024;

/**
 * The volumes are usually in memory, and live as long as the holder: like a disk that is never switched off, and that can be
 * filled.
 */
export async function createVolumes(
  node: NodeName,
  { data, faketimeLibrary }: PodSpec,
  { engine, run, disk, wraps }: VolumeOptions,
): Promise<readonly Volume[]> {
  const create = (kind: string, DriverOpts: DriverOptions): Promise<OwnVolume> =>
    createOwnVolume(
      engine.docker,
      { run, role: 'data', node },
      { Name: `ordeal-${run}-${node}-${kind}`, Driver: 'local', DriverOpts },
    );
  const volumes: Volume[] = [];
  if (data) {
    const { options, ...size } = storageOf(data, disk);
    volumes.push({ ...(await create('data', options)), ...size, disk, inHolder: holderData, inSystem: data.path });
  }
  if (faketimeLibrary !== undefined) {
    const own = await create('clock', inMemory(clockBytes));
    volumes.push({ ...own, disk: null, inHolder: holderClock, inSystem: holderClock });
  }
  if (data && wraps) {
    const own = await create('points', inMemory(journalBytes));
    volumes.push({ ...own, disk: null, inHolder: controlFolder, inSystem: controlFolder });
  }
  return volumes;
}

type Data = NonNullable<PodSpec['data']>;
type DriverOptions = Readonly<Record<string, string>>;

function storageOf(data: Data, disk: OwnDisk | null): Pick<Volume, 'sizeBytes'> & { readonly options: DriverOptions } {
  if (disk) return { options: { type: 'ext4', device: disk.device, o: mountOptions }, sizeBytes: disk.sizeBytes };
  if (data.on === 'disk') return { options: {} };
  const { sizeBytes = defaultDataBytes } = data;
  return { options: inMemory(sizeBytes), sizeBytes };
}

function inMemory(sizeBytes: number): DriverOptions {
  return { type: 'tmpfs', device: 'tmpfs', o: `size=${sizeBytes},mode=1777` };
}

/** Prepares the data volume for the store. Undefined for a node without one. */
export async function handOver(volumes: readonly Volume[], { shell, container }: Holder): Promise<OwnData | undefined> {
  const volume = volumes.find(({ inHolder }) => inHolder === holderData);
  if (!volume) return undefined;
  const { sizeBytes = null } = volume;
  // On a disk, a new volume belongs to root.
  if (volume.disk || sizeBytes === null) await shell.run(`chmod 1777 ${holderData}`);
  if (!volume.disk) return { shell, sizeBytes, disk: null };
  // A store may take this folder for data.
  await shell.run(`rmdir ${holderData}/lost+found`);
  const { State } = await container.inspect();
  return { shell, sizeBytes, disk: { ...volume.disk, folder: volume.mountpoint, holderPid: State.Pid } };
}
