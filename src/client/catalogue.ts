/**
 * Every protocol that ordeal speaks. A new one is a folder beside this file and a line here and in `signatures.ts`.
 */
import { amqpProtocol } from './amqp/amqp.ts';
import { cassandraProtocol } from './cassandra/cassandra.ts';
import { consulProtocol } from './consul/consul.ts';
import { etcdProtocol } from './etcd/etcd.ts';
import { filesProtocol } from './files/files.ts';
import { hazelcastProtocol } from './hazelcast/hazelcast.ts';
import { kafkaProtocol } from './kafka/kafka.ts';
import { memcachedProtocol } from './memcached/memcached.ts';
import { memcachedRingProtocol } from './memcached/memcached-ring.ts';
import { mongodbProtocol } from './mongodb/mongodb.ts';
import { replicatedMysqlProtocol } from './mysql/primary.ts';
import { tidbProtocol } from './mysql/tidb.ts';
import { natsProtocol } from './nats/nats.ts';
import { postgresProtocol } from './postgres/postgres.ts';
import { cockroachProtocol, yugabyteProtocol } from './postgres/products.ts';
import type { Protocol } from './protocol.ts';
import { redisProtocol } from './redis/redis.ts';
import { redisClusterProtocol } from './redis/redis-cluster.ts';
import { redisSentinelProtocol } from './redis/redis-sentinel.ts';
import { s3Protocol } from './s3/s3.ts';
import { webHdfsProtocol } from './webhdfs/webhdfs.ts';
import { zooKeeperProtocol } from './zookeeper/zookeeper.ts';

export const protocols: readonly Protocol[] = [
  etcdProtocol,
  consulProtocol,
  zooKeeperProtocol,
  redisProtocol,
  redisSentinelProtocol,
  redisClusterProtocol,
  memcachedProtocol,
  memcachedRingProtocol,
  natsProtocol,
  amqpProtocol,
  kafkaProtocol,
  cassandraProtocol,
  hazelcastProtocol,
  mongodbProtocol,
  postgresProtocol,
  cockroachProtocol,
  yugabyteProtocol,
  replicatedMysqlProtocol,
  tidbProtocol,
  filesProtocol,
  webHdfsProtocol,
  s3Protocol,
];
