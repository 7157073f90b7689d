/**
 * The two requests that make a consumer group exactly-once (KIP-447, Kafka 2.5): a fetch of offsets that is declined while a
 * transaction has some pending, and a commit that is declined for a member of an old generation.
 */
import { expectNone } from '../errors.ts';
import { ask, byPartition, newRequest } from './compact.ts';
import type { Assignment } from './group.ts';
import type { Producer } from './producer.ts';

type Offsets = ReadonlyMap<number, number>;

/** The next offset to consume in each assigned partition. */
export async function stableOffsets({ coordinator, partitions }: Assignment): Promise<Offsets> {
  const offsetFetch = newRequest()
    .appendString(coordinator.group)
    .appendArray([coordinator.topic], (topic, name) =>
      topic
        .appendString(name)
        .appendArray([...partitions], (each, partition) => each.appendInt32(partition), true, false),
    )
    .appendBoolean(true);
  const response = await ask(coordinator, { api: 9, version: 7 }, offsetFetch);
  const offsets = byPartition(response, () => {
    const offset = Number(response.readInt64());
    // The leader epoch and the metadata.
    response.readInt32();
    response.readNullableString();
    expectNone(response.readInt16());
    return Math.max(offset, 0);
  });
  expectNone(response.readInt16());
  return offsets;
}

export async function commitInTransaction(
  { coordinator, generation, member }: Assignment,
  { identity: { transactionalId, id, epoch }, isV2 }: Producer,
  offsets: Offsets,
): Promise<void> {
  const txnOffsetCommit = newRequest()
    .appendString(transactionalId)
    .appendString(coordinator.group)
    .append(id)
    .appendInt16(epoch)
    .appendInt32(generation)
    .appendString(member)
    .appendString(null)
    .appendArray([coordinator.topic], (topic, name) =>
      topic
        .appendString(name)
        .appendArray([...offsets], (each, [partition, offset]) =>
          each.appendInt32(partition).appendInt64(BigInt(offset)).appendInt32(-1).appendString(null),
        ),
    );
  const response = await ask(coordinator, { api: 28, version: isV2 ? 5 : 3 }, txnOffsetCommit);
  const confirmed = byPartition(response, () => expectNone(response.readInt16()));
  if (confirmed.size < offsets.size) throw new Error('the response omits a partition');
}
