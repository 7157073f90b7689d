/**
 * Every system that comes with ordeal. A new store that runs in Docker is a folder beside this file and a line in
 * `stores`.
 */
import { unknownName } from '../base/by-name.ts';
import { protocols } from '../client/catalogue.ts';
import { settingLines } from '../client/protocol.ts';
import { cassandra } from './cassandra/cassandra.ts';
import { consul } from './consul/consul.ts';
import { type DescribedChoice, describedSystem } from './described/described.ts';
import type { DockerDescription, Expected } from './docker/description.ts';
import { dockerSystem } from './docker/docker.ts';
import { rightsOf } from './docker/usual-pod.ts';
import { endpointsSystem } from './endpoints/endpoints.ts';
import { etcd } from './etcd/etcd.ts';
import { ferretdb } from './ferretdb/ferretdb.ts';
import { galera } from './galera/galera.ts';
import { glusterfs } from './glusterfs/glusterfs.ts';
import { hazelcast } from './hazelcast/hazelcast.ts';
import { hdfs } from './hdfs/hdfs.ts';
import { kafka } from './kafka/kafka.ts';
import { kubernetesSystem } from './kubernetes/kubernetes.ts';
import { maelstromSystem } from './maelstrom/maelstrom.ts';
import { mariadb } from './mariadb/mariadb.ts';
import { memcached } from './memcached/memcached.ts';
import { memcachedRing } from './memcached/memcached-ring.ts';
import { minio } from './minio/minio.ts';
import { mongodb } from './mongodb/mongodb.ts';
import { nats } from './nats/nats.ts';
import { services } from './services/services.ts';
import { postgres } from './postgres/postgres.ts';
import { postgresTwoPhase } from './postgres/postgres-two-phase.ts';
import { rabbitmq } from './rabbitmq/rabbitmq.ts';
import { redis } from './redis/redis.ts';
import { redisCluster } from './redis/redis-cluster.ts';
import { redisSentinel } from './redis/redis-sentinel.ts';
import type { System, SystemChoice, SystemDefaults } from './system.ts';
import { toyBugs, toyDefault } from './toy/bugs.ts';
import { toySystem } from './toy/toy.ts';
import { zooKeeper } from './zookeeper/zookeeper.ts';

type Store = DockerDescription & { readonly expected: Expected };

const stores: readonly Store[] = [
  etcd,
  consul,
  zooKeeper,
  redis,
  redisSentinel,
  redisCluster,
  memcached,
  memcachedRing,
  nats,
  rabbitmq,
  kafka,
  cassandra,
  hazelcast,
  mongodb,
  ferretdb,
  hdfs,
  postgres,
  postgresTwoPhase,
  mariadb,
  galera,
  glusterfs,
  minio,
  services,
];

/** For `ordeal list systems`. */
export interface SystemSummary {
  readonly name: string;
  readonly summary: string;
  /** What it keeps, and the command that shows where this ends; null for systems that depend on the user. */
  readonly expected: { readonly keeps: string; readonly breaks: string } | null;
  /** What its containers are allowed beyond the usual: capabilities, devices and security options. */
  readonly rights: readonly string[];
  /** One line for each setting: `--set reads=linearizable|serializable` and what it means. */
  readonly settings: readonly string[];
}

export function listSystems(): readonly SystemSummary[] {
  return [
    { ...toySystem({ bugs: [] }), expected: null, rights: [], settings: [] },
    ...stores.map(store => ({
      name: store.name,
      summary: store.summary,
      expected: { keeps: store.expected.keeps, breaks: failingRun(store.name, store.expected.breaks) },
      rights: rightsOf(store),
      settings: settingLines(store.settings),
    })),
    {
      name: 'bin',
      summary: 'your own node: ordeal run --bin "COMMAND" (Maelstrom protocol)',
      expected: null,
      rights: [],
      settings: [],
    },
  ];
}

/** `ordeal run redis --nemesis kill-one --set persistence=snapshot (lost elements)` */
function failingRun(name: string, { finds, workload, nemesis, settings = {} }: Expected['breaks']): string {
  const flags = [
    ...(workload === undefined ? [] : ['--workload', workload]),
    ...['--nemesis', nemesis],
    ...Object.entries(settings).flatMap(([key, value]) => ['--set', `${key}=${value}`]),
  ];
  return `ordeal run ${name} ${flags.join(' ')} (${finds})`;
}

/** Throws `UNKNOWN_SYSTEM`, or what the system has against its options. `stored` is the choice without its secrets. */
export function systemFor(choice: SystemChoice | DescribedChoice, stored = choice): System {
  if ('command' in choice) {
    const { command } = choice;
    return maelstromSystem({ name: 'bin', summary: command.join(' '), command: () => command, isOneProgram: true });
  }
  // A described system may have any name, also that of a built-in one.
  if (choice.name === 'toy' && !('described' in choice)) return toySystem({ bugs: choice.bugs });
  const description = descriptionOf(choice);
  if (description) {
    if ('described' in choice && 'described' in stored && choice.described.endpoints)
      return endpointsSystem({ choice, stored, description });
    if ('described' in choice && 'described' in stored && choice.described.kubernetes)
      return kubernetesSystem({ choice, stored, description });
    const isBuiltIn = !('described' in choice);
    const known = { clientIsKnown: isBuiltIn, hasNoBacklog: isBuiltIn && !description.hasBacklog };
    return { ...dockerSystem(description, choice.settings), ...known };
  }
  const names = ['toy', ...stores.map(({ name }) => name)];
  throw unknownName({ kind: 'system', name: choice.name, more: 'your own node: --bin "COMMAND"' }, names);
}

/** The description of a system in Docker; null for other systems and for unknown names. */
export function descriptionOf(
  choice: SystemChoice | DescribedChoice,
  known?: readonly DockerDescription[],
): DockerDescription | null {
  if ('described' in choice) return describedSystem(choice, known ?? protocols);
  return (known ?? stores).find(({ name }) => name === choice.name) ?? null;
}

/**
 * Defaults of a system that does not run in Docker. A bug brings the workload and the faults that show it. Nodes that were
 * written for Maelstrom may know that the first of them is n0, and that its clients wait for 5 s. A single one cannot be cut
 * off from others.
 */
export function systemDefaults(choice: SystemChoice, nodes?: number): SystemDefaults {
  if ('command' in choice) {
    const nemesis = [nodes === 1 ? 'none' : 'partition-random-halves'];
    return { workload: 'lin-kv', nemesis, firstNode: 0, operationTimeoutMs: 5_000 };
  }
  const [bug] = choice.bugs;
  return toyBugs.find(known => known.name === bug) ?? toyDefault;
}
