/**
 * Replaces a broker, by the requests that Kafka's own tools send: its replicas are taken from it (`kafka-reassign-partitions.sh`), it
 * is shut down and unregistered (`kafka-cluster.sh unregister`). A new one registers by starting, and holds nothing until partitions
 * are reassigned to it.
 *
 * How it can mislead: brokers do not list one that is down, registered or not. So one counts as a member as long as it has a replica.
 */
import { type KafkaConnection, openConnection } from '../../client/kafka/connection.ts';
import { expectNone } from '../../client/kafka/errors.ts';
import { kafkaPort, mostReplicas } from '../../client/kafka/kafka.ts';
import { metadata, type Partition, topic } from '../../client/kafka/requests.ts';
import { type NodeContext, portOf } from '../../client/protocol.ts';
import { int32, int8, type Reader } from '../../client/wire.ts';
import type { NodeAddress } from '../../runtime/docker/spec.ts';
import type { Membership } from '../docker/description.ts';

export const members = {
  answerMs: 5_000,
  stopsFirst: true,
  async has(context, member) {
    using connection = await openConnection(portOf(context, kafkaPort));
    const broker = numberOf(context, member);
    const { brokers } = await metadata(connection);
    return brokers.has(broker) || (await partitionsOf(connection)).some(({ replicas }) => replicas.includes(broker));
  },
  async drain(context, member) {
    const broker = numberOf(context, member);
    await assign(context, replicas => replicas.filter(other => other !== broker));
  },
  async remove(context, member) {
    using connection = await openConnection(portOf(context, kafkaPort));
    const code = (await askFlexible(connection, unregisterBroker, [int32(numberOf(context, member))])).int16();
    if (code !== notRegistered) expectNone(code);
  },
  async replicate(context, member) {
    const broker = numberOf(context, member);
    await assign(context, replicas => [...new Set([...replicas, broker])].slice(0, mostReplicas));
  },
} satisfies Membership<unknown>;

const numberOf = ({ nodes }: NodeContext<unknown>, { name }: NodeAddress): number => nodes.indexOf(name) + 1;

interface NamedPartition extends Partition {
  readonly topic: string;
  readonly number: number;
}

/** Asks for these replicas of each partition, and rejects until all partitions have them in sync. */
async function assign(
  context: NodeContext<unknown>,
  change: (replicas: readonly number[]) => readonly number[],
): Promise<void> {
  using connection = await openConnection(portOf(context, kafkaPort));
  const missing: string[] = [];
  for (const partition of await partitionsOf(connection)) {
    const replicas = change(partition.replicas);
    const isAssigned = replicas.length === partition.replicas.length;
    if (!isAssigned) await reassign(connection, { ...partition, replicas });
    if (!isAssigned || partition.inSync.length < replicas.length)
      missing.push(`${partition.topic}-${partition.number} is in sync on the brokers ${partition.inSync.join(', ')}`);
  }
  if (missing.length > 0) throw new Error(missing.join('; '));
}

/** Including that of the committed offsets. */
async function partitionsOf(connection: KafkaConnection): Promise<readonly NamedPartition[]> {
  const all: NamedPartition[] = [];
  for (const name of [topic, '__consumer_offsets']) {
    const { partitions } = await metadata(connection, name);
    if (partitions.size === 0) throw new Error(`the broker does not know the topic ${name}`);
    for (const [number, partition] of partitions) all.push({ ...partition, topic: name, number });
  }
  return all;
}

const alterPartitionReassignments = 45;
const unregisterBroker = 64;
const notRegistered = 102;

/** These requests exist only in the "flexible" encoding: each structure ends with tags, and a length below 127 takes one byte. */
const noTags = int8(0);
const length = (count: number): Buffer => int8(count + 1);

/** That a single partition was refused is not read from the answer: it shows in its replicas. */
async function reassign(connection: KafkaConnection, { topic: name, number, replicas }: NamedPartition): Promise<void> {
  const partitions = [length(1), int32(number), length(replicas.length), ...replicas.map(int32), noTags];
  const topics = [length(1), length(name.length), Buffer.from(name), ...partitions, noTags];
  const answer = await askFlexible(connection, alterPartitionReassignments, [int32(members.answerMs), ...topics]);
  expectNone(answer.int16());
}

/** Returns the answer from its error code on. */
async function askFlexible(connection: KafkaConnection, api: number, fields: readonly Buffer[]): Promise<Reader> {
  const answer = await connection.ask({ api, version: 0, fields: [noTags, ...fields, noTags] });
  // The tags of the header, and for how long the broker throttles this client.
  answer.take(1 + 4);
  return answer;
}
