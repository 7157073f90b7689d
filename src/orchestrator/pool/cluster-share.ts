/** One run's view of a cluster that serves several: its own namespace or range of keys, and the logs that were written meanwhile. */
import {
  closeSync,
  createReadStream,
  createWriteStream,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { type Client, withInvoke } from '../../client/client.ts';
import { unusedNumber } from '../../generator/trial.ts';
import { type EntryWrite, mostPaddingBytes } from '../../history/watch.ts';
import { ownPart, withOwnKeys } from '../../system/own-keys.ts';
import type { OpenSystem } from '../../system/system.ts';

/** More than any run uses. */
const keysPerShare = 10_000_000;
/** Self-tests and probes use keys from `unusedNumber` on, which would be the first keys of a further range. */
export const mostKeyRanges = unusedNumber / keysPerShare;
/** What an operation may add to a store besides its value: a log entry, an index entry, an old version. */
const overheadBytes = 300;

/** `number` counts the shares of the cluster, from 0. */
export function keyRange(open: OpenSystem, number: number): Pick<OpenSystem, 'connect' | 'replica'> {
  const keys = { firstKey: number * keysPerShare, endKey: (number + 1) * keysPerShare };
  return {
    connect: async (node, process) => withOwnKeys(await open.connect(node, process), keys),
    ...(open.replica && {
      async replica(node) {
        const copy = await open.replica?.(node);
        return copy ? ownPart(copy, keys) : null;
      },
    }),
  };
}

/** Reports an estimate of the space that each operation takes in the store. */
export function metered(client: Client, onBytes: (bytes: number) => void): Client {
  return withInvoke(client, (invocation, context) => {
    const { value = null } = invocation;
    if (value !== null) onBytes(overheadBytes + (typeof value === 'number' ? 0 : JSON.stringify(value).length));
    if ((value as EntryWrite | null)?.padded) onBytes(mostPaddingBytes);
    return client.invoke(invocation, context);
  });
}

export interface ClusterLogs {
  readonly folder: string;
  /** How much of each file has been copied. */
  readonly copiedBytes: Map<string, number>;
}

/** Copies what was written after `since`. */
export async function copyNewLogs(
  { folder, copiedBytes }: ClusterLogs,
  since: ReadonlyMap<string, number>,
  directory: string,
): Promise<void> {
  // All files are measured at once, so that a log and its arrival times are cut at the same place.
  const parts = readdirSync(folder, { recursive: true, encoding: 'utf8' }).flatMap(name => {
    const [found, copied] = [statSync(join(folder, name), { throwIfNoEntry: false }), since.get(name) ?? 0];
    if (!found?.isFile()) return [];
    // A log shrinks when it reaches its size limit.
    const start = found.size < copied ? 0 : copied;
    copiedBytes.set(name, found.size);
    return found.size > start ? [{ name, start, end: found.size - 1 }] : [];
  });
  for (const { name, ...range } of parts) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    const [from, to] = [join(folder, name), join(directory, name)];
    if (range.end - range.start < smallBytes) writeFileSync(to, readRange(from, range));
    else await pipeline(createReadStream(from, range), createWriteStream(to));
  }
}

/** Streams cost more than the copy of such a part, and a mix has hundreds. */
const smallBytes = 1024 * 1024;

function readRange(path: string, { start, end }: { readonly start: number; readonly end: number }): Buffer {
  const [file, bytes] = [openSync(path, 'r'), Buffer.allocUnsafe(end + 1 - start)];
  try {
    return bytes.subarray(0, readSync(file, bytes, { position: start }));
  } finally {
    closeSync(file);
  }
}
