/**
 * Reads partitions to their end. One fetch returns at most one log segment, and at most the broker's `fetch.max.bytes`.
 *
 * The end is the high watermark or last stable offset of the first response, so that the read finishes while producers keep writing.
 */
import { present } from '../../../base/assert.ts';
import type { KafkaConnection } from './connection.ts';
import { fetchFrom, type Isolation } from './fetch.ts';
import type { StoredMessage } from './records.ts';

export interface ReadOptions {
  /** @default 'read-uncommitted' */
  readonly isolation?: Isolation;
  /** Whether to reject if a partition has an open transaction. @default false */
  readonly isSettled?: boolean;
}

/** The messages of each partition from its offset on. Rejects instead of returning a partial log. */
export async function readToEnd(
  leader: KafkaConnection,
  offsets: ReadonlyMap<number, number>,
  { isolation, isSettled = false }: ReadOptions = {},
): Promise<ReadonlyMap<number, readonly StoredMessage[]>> {
  const logs = new Map<number, { readonly end: number; readonly messages: StoredMessage[] }>();
  const pending = new Map(offsets);
  while (pending.size > 0) {
    const pages = await fetchFrom(leader, pending, isolation);
    // One partition can fill the whole response, so progress in any of them is enough.
    let hasAdvanced = false;
    for (const [partition, offset] of pending) {
      const { messages, nextOffset, highWatermark, lastStable } = present(pages.get(partition));
      const end = isolation === 'read-committed' ? lastStable : highWatermark;
      if (isSettled && end < highWatermark)
        throw new Error(`partition ${partition} has an open transaction at offset ${lastStable}`);
      const log = logs.get(partition) ?? { end, messages: [] };
      logs.set(partition, log);
      for (const message of messages) log.messages.push(message);
      hasAdvanced ||= nextOffset > offset;
      const position = Math.max(offset, nextOffset);
      if (position < log.end) pending.set(partition, position);
      else pending.delete(partition);
    }
    if (!hasAdvanced && pending.size > 0) throw new Error('the broker returned nothing below its high watermark');
  }
  return new Map([...logs].map(([partition, { messages }]) => [partition, messages]));
}
