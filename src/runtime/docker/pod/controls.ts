/**
 * What a fault can do to a node besides its network and its process: limit its resources, fill its disk, and change its
 * clock.
 *
 * The data volume is mounted in the holder as well, so it is filled and emptied without any tool in the store's image.
 */
import { buffer } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import type { NodeName } from '../../../base/names.ts';
import { wallMs } from '../../../base/time.ts';
import type { ClockControl, DiskControl, ResourceControl, VersionControl } from '../../cluster.ts';
import { unless } from '../engine/engine.ts';
import { shellOf } from '../storage/scripts.ts';
import { holderClock, holderData } from './holder.ts';
import type { Pod } from './pod.ts';

type Find = (node: NodeName) => Pod;

const period = 100_000;

/** `memoryBytes` is what the whole machine has. Setting it as the limit lifts the limit. */
export function resourceControl(find: Find, machine: { readonly memoryBytes: number }): ResourceControl {
  return {
    // Calls must not overlap: if a limit were lifted before `useUp` starts, that would take the memory of the host.
    async limit(node, { cpus, memoryBytes }) {
      const pod = find(node);
      await pod.container.update({
        CpuPeriod: period,
        CpuQuota: cpus === undefined ? -1 : Math.max(1_000, Math.round(cpus * period)),
        Memory: memoryBytes ?? machine.memoryBytes,
        // The same limit for memory and swap together: with swap the node would only become slow. The engine ignores -1
        // here.
        MemorySwap: memoryBytes ?? machine.memoryBytes,
      });
      // 409: the limit was enough, and the node is dead.
      if (memoryBytes !== undefined) await unless([409], useUp(pod));
    },
    async usage(node) {
      const { container } = find(node);
      const { State } = await container.inspect();
      if (!State.Running) return { memoryBytes: 0, throttledNanos: null, outOfMemory: State.OOMKilled };
      const stats = await container.stats({ stream: false, 'one-shot': true });
      // The engine notices a death a little later than the kernel, which by then counts nothing any more.
      const used = stats.memory_stats.usage ?? 0;
      const cached = stats.memory_stats.stats?.total_inactive_file ?? stats.memory_stats.stats?.inactive_file ?? 0;
      return {
        memoryBytes: Math.max(0, used - cached),
        throttledNanos: stats.cpu_stats.throttling_data?.throttled_time ?? null,
        outOfMemory: State.OOMKilled,
      };
    },
  };
}

/**
 * Uses the memory that is left below the limit, by reading a line without an end, so that the kernel kills the largest process
 * of the node. The kernel refuses a limit below what is in use when its control groups are of version 1, and a store that does
 * not grow would live on.
 */
async function useUp({ container }: Pod): Promise<void> {
  const exec = await container.exec({ Cmd: ['tail', '/dev/zero'], AttachStderr: true });
  await finished((await exec.start({})).resume());
}

const filler = `${holderData}/.ordeal-filler`;

export function diskControl(find: Find): DiskControl {
  const run = (node: NodeName, script: string): Promise<string> => shellOf(find(node))(script);
  return {
    async fill(node, freeBytes) {
      // The last bytes may not fit, so a failure is ignored. `space` tells how much is really free.
      await run(
        node,
        `free=$(df --output=avail -B1 ${holderData} | tail -1); take=$((free - ${Math.round(freeBytes)}))\n` +
          `[ $take -le 0 ] || head -c $take /dev/zero >>${filler} 2>/dev/null || true`,
      );
    },
    async release(node) {
      if (find(node).parts.data) await run(node, `rm -f ${filler}`);
    },
    async space(node) {
      const text = await run(
        node,
        `df --output=avail,size -B1 ${holderData} | tail -1; find ${holderData} -mindepth 1 ! -path ${filler} | wc -l`,
      );
      const [freeBytes = 0, totalBytes = 0, entries = 0] = text.trim().split(/\s+/).map(Number);
      return { freeBytes, totalBytes, entries };
    },
    async wipe(node) {
      await run(node, `find ${holderData} -mindepth 1 -delete`);
    },
  };
}

export function versionControl(find: Find): VersionControl {
  return {
    choose: async (node, version) => find(node).choose(version),
    async image(node) {
      const { Config, Image } = await find(node).container.inspect();
      return { name: Config.Image, digest: Image };
    },
  };
}

/**
 * libfaketime in the store's container reads the offset from this file, which is on a volume that the holder mounts as
 * well.
 */
export const clockFile = 'offset';

export function clockControl(find: Find): ClockControl {
  const offsetsMs = new Map<NodeName, number>();
  return {
    async skew(node, offsetMs) {
      offsetsMs.set(node, offsetMs);
      const seconds = `${offsetMs < 0 ? '' : '+'}${(offsetMs / 1000).toFixed(3)}`;
      // Renaming is atomic, so no reader sees half of the file.
      await find(node).parts.holder.shell.run(
        `cd ${holderClock} && echo '${seconds}' >.next && mv .next ${clockFile}; cd /`,
      );
    },
    async offsetMs(node) {
      const exec = await find(node).container.exec({ Cmd: ['date', '+%s%3N'], AttachStdout: true });
      const before = wallMs();
      const printed = await buffer(await exec.start({}));
      const after = wallMs();
      const there = Number(/\d{13}/.exec(printed.toString('latin1'))?.[0]);
      if (Number.isNaN(there)) throw new Error(`cannot read the clock of ${node}`);
      // On a busy host, the reading takes longer than any tolerance. It still tells the offset that was set from none.
      const isPossible = (ms: number): boolean => there - after <= ms && ms <= there - before;
      const setMs = offsetsMs.get(node) ?? 0;
      if (isPossible(setMs) && (setMs === 0 || !isPossible(0))) return setMs;
      return Math.round(there - (before + after) / 2);
    },
  };
}
