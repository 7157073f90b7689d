/**
 * A disk of its own for a node, which can be stalled or lose its power: a file system in a file of this machine. To stall it, it is
 * frozen from outside. The node needs no rights for that, and what it writes meanwhile waits.
 *
 * Only where Docker runs on this machine and ordeal may mount. The disk is slower than the usual one in memory, because it is
 * real: so a node gets one only when a fault of the run needs it.
 *
 * The file is deleted as soon as the system knows it, and the device goes with the last mount. So nothing is left of it, however
 * the run ends.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ExecaError, execa } from 'execa';
import { exitCode, OrdealError } from '../../../base/errors.ts';
import type { NodeName } from '../../../base/names.ts';
import type { StallControl } from '../../cluster.ts';
import type { Engine } from '../engine/engine.ts';

export function canMount({ local, inside }: Pick<Engine, 'local' | 'inside'>): boolean {
  return local && !inside && process.platform === 'linux' && process.getuid?.() === 0;
}

/** A small journal leaves room for the data. */
const leastBytes = 64 * 1024 * 1024;

/** Returns the device with the new file system. It is in use until `detach` was called and the last mount is gone. */
export async function createDevice(sizeBytes: number): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'ordeal-disk-'));
  const file = join(folder, 'disk');
  try {
    await execa('truncate', [`--size=${Math.max(sizeBytes, leastBytes)}`, file]);
    await execa('mkfs.ext4', ['-q', '-m', '0', file]);
    return (await execa('losetup', ['--find', '--show', file])).stdout.trim();
  } catch (error) {
    throw new OrdealError(`cannot create a dedicated disk for a node: ${(error as ExecaError).shortMessage}`, {
      code: 'DISK_UNAVAILABLE',
      hint: 'it needs the programs of the packages e2fsprogs and util-linux, and a kernel with loop devices',
      exit: exitCode.unavailable,
      cause: error,
    });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** For a device that is mounted by now. */
export async function detach(device: string): Promise<void> {
  await execa('losetup', ['--detach', device]);
}

/** `folderOf` is where the disk of a node is mounted on this machine. */
export function stallControl(folderOf: (node: NodeName) => Promise<string>): StallControl {
  return {
    async stall(node) {
      await execa('fsfreeze', ['--freeze', await folderOf(node)]);
    },
    async isStalled(node) {
      // The kernel refuses to freeze what is frozen already, and says so.
      const folder = await folderOf(node);
      const { failed, stderr } = await execa('fsfreeze', ['--freeze', folder], { reject: false });
      if (!failed) await thaw(folder);
      return /busy/i.test(stderr);
    },
    resume: async node => await thaw(await folderOf(node)),
  };
}

/** Idempotent. */
export async function thaw(folder: string): Promise<void> {
  const result = await execa('fsfreeze', ['--unfreeze', folder], { reject: false, env: { LC_ALL: 'C' } });
  if (result.failed && !/invalid argument/i.test(result.stderr)) throw new Error(result.shortMessage);
}
