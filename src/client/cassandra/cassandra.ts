/**
 * The native protocol of Cassandra (CQL), spoken to the node that the client belongs to, which asks the replicas.
 */
import { z } from 'zod';
import { connectedClient } from '../connected-client.ts';
import { atFirstNode, type ClusterContext, type Protocol, portOf } from '../protocol.ts';
import { operations } from './client.ts';
import { type CassandraConnection, openConnection } from './connection.ts';
import { execute } from './query.ts';

export const cassandraPort = 9042;

const settings = z.strictObject({
  consistency: z
    .enum(['serial', 'quorum', 'one'])
    .default('serial')
    .describe('consistency of reads and writes: lightweight transactions (Paxos), or plain last-write-wins writes'),
});
type Settings = z.output<typeof settings>;

export const cassandraProtocol = {
  name: 'cassandra',
  summary: 'Cassandra, over its native protocol (CQL)',
  settings,
  workloads: ({ consistency }) => Object.keys(operations).filter(name => consistency === 'serial' || name !== 'lin-kv'),
  ports: [cassandraPort],
  async ready(context) {
    using _ = await openConnection(portOf(context, cassandraPort));
    return null;
  },
  prepare,
  async connect(context) {
    const connection = await openConnection(portOf(context, cassandraPort));
    return connectedClient({ connection, workload: context.workload, level: context.settings.consistency }, operations);
  },
} satisfies Protocol<typeof settings>;

const mostReplicas = 3;
const registers = 'registers (key text PRIMARY KEY, value text)';
const elements = 'elements (list int, element text, PRIMARY KEY (list, element))';

/**
 * Creates the table once the nodes know each other, and rejects until all have it: a coordinator answers with an error for a replica
 * that has not. One that joins later may do without it for a minute.
 */
async function prepare(context: ClusterContext<Settings>): Promise<void> {
  const { nodes, workload } = context;
  using connection = await openConnection(portOf(atFirstNode(context), cassandraPort));
  await expectAgreement(connection, nodes.length);
  const replication = `{'class': 'SimpleStrategy', 'replication_factor': ${Math.min(nodes.length, mostReplicas)}}`;
  await ask(connection, `CREATE KEYSPACE IF NOT EXISTS ordeal WITH replication = ${replication}`);
  await ask(connection, `CREATE TABLE IF NOT EXISTS ordeal.${workload === 'g-set' ? elements : registers}`);
  await expectAgreement(connection, nodes.length);
}

const ask = (connection: CassandraConnection, statement: string) => execute(connection, { statement, level: 'one' });

/** Rejects unless the node knows all others, and all have the same tables. */
async function expectAgreement(connection: CassandraConnection, nodes: number): Promise<void> {
  const versions = [
    ...(await ask(connection, 'SELECT schema_version FROM system.local')),
    ...(await ask(connection, 'SELECT schema_version FROM system.peers')),
  ];
  if (versions.length < nodes) throw new Error(`a node knows only ${versions.length} of ${nodes} nodes`);
  if (new Set(versions.map(([version]) => version?.toString('hex'))).size > 1)
    throw new Error('the nodes do not agree on the tables yet');
}

/** Null when every node knows the table, and that all others are up. Otherwise it rejects with what a node says. */
export async function replicasMissing(context: ClusterContext<Settings>): Promise<string | null> {
  const statement = `SELECT count(*) FROM ordeal.${context.workload === 'g-set' ? 'elements' : 'registers'}`;
  for (const node of context.nodes) {
    using connection = await openConnection(portOf({ ...context, node }, cassandraPort));
    await expectAgreement(connection, context.nodes.length);
    await execute(connection, { statement, level: 'all' });
  }
  return null;
}
