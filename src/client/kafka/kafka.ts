/**
 * The protocol of Kafka, spoken to the brokers that lead the partitions of one topic.
 */
import { z } from 'zod';
import { connectedClient } from '../connected-client.ts';
import { atFirstNode, type ClusterContext, type NodeContext, nodeKnownAs, type Protocol, portOf } from '../protocol.ts';
import { Brokers } from './brokers.ts';
import { operations } from './client.ts';
import { openConnection } from './connection.ts';
import { coordinator, createTopic, type Metadata, metadata, type Partition, partitionCount } from './requests.ts';

export const kafkaPort = 9092;

const settings = z.strictObject({
  acks: z
    .enum(['all', 'leader'])
    .default('all')
    .describe(
      'which replicas must have a message before it is acknowledged: all in-sync replicas, or the leader alone',
    ),
  'min-isr': z
    .enum(['1', '2', '3'])
    .default('2')
    .describe(
      'minimum number of in-sync replicas for a partition to accept messages with acks=all (min.insync.replicas)',
    ),
  'unclean-election': z
    .enum(['off', 'on'])
    .default('off')
    .describe('whether a replica that was not in sync may become the leader (unclean.leader.election.enable)'),
});
type Settings = z.output<typeof settings>;

export const kafkaProtocol = {
  name: 'kafka',
  summary: 'Kafka: a topic whose partitions are logs',
  settings,
  workloads: () => Object.keys(operations),
  ports: [kafkaPort],
  ready: context => metadataOf(context).then(() => null),
  prepare,
  async connect(context) {
    const { workload, settings: chosen } = context;
    const own = await openConnection(portOf(context, kafkaPort));
    const brokers = new Brokers(own, async address => {
      const node = nodeKnownAs(context, address);
      if (node === null) throw new Error(`a broker advertises the address ${address}, which belongs to no node`);
      return await openConnection(portOf({ ...context, node }, kafkaPort));
    });
    return connectedClient({ connection: brokers, workload, acks: chosen.acks }, operations);
  },
  role: async context => ({ leads: (await ledPartitions(context)).length > 0 }),
  // Followers of a partition to which nobody writes miss nothing, and stay in sync.
  leadsAlone: async context => (await ledPartitions(context)).some(({ inSync }) => inSync.length === 1),
} satisfies Protocol<typeof settings>;

export const mostReplicas = 3;

/** Creates the topic. One broker leads all partitions at first, so that a fault of the leader concerns every message. */
async function prepare(context: ClusterContext<Settings>): Promise<void> {
  const { nodes, settings: chosen } = context;
  using connection = await openConnection(portOf(atFirstNode(context), kafkaPort));
  const { brokers } = await metadata(connection);
  if (brokers.size < nodes.length) throw new Error(`only ${brokers.size} of ${nodes.length} brokers have registered`);
  const replicas = [...brokers.keys()].toSorted((left, right) => left - right).slice(0, mostReplicas);
  await createTopic(connection, replicas, {
    'min.insync.replicas': String(Math.min(Number(chosen['min-isr']), replicas.length)),
    'unclean.leader.election.enable': String(chosen['unclean-election'] === 'on'),
  });
  // The first question for it creates the topic in which it keeps the offsets.
  await coordinator(connection);
}

/** Null when every broker knows a leader of each partition whose followers are all in sync; otherwise what is missing. */
export async function topicMisses(context: ClusterContext<unknown>): Promise<string | null> {
  for (const node of context.nodes) {
    const { partitions } = await metadataOf({ ...context, node });
    if (partitions.size < partitionCount) return `${node} does not know the topic`;
    for (const [number, { leader, replicas, inSync }] of partitions) {
      if (leader < 0) return `partition ${number} has no leader`;
      if (inSync.length < replicas.length)
        return `of partition ${number}, only the brokers ${inSync.join(', ')} are in sync`;
    }
  }
  return null;
}

/** What the broker itself believes; one that was cut off may be told later than the others that it was replaced. */
async function ledPartitions(context: NodeContext<unknown>): Promise<readonly Partition[]> {
  const { brokers, partitions } = await metadataOf(context);
  return [...partitions.values()].filter(
    ({ leader }) => nodeKnownAs(context, brokers.get(leader) ?? '') === context.node,
  );
}

async function metadataOf(context: NodeContext<unknown>): Promise<Metadata> {
  using connection = await openConnection(portOf(context, kafkaPort));
  return await metadata(connection);
}
