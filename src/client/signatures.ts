/** The signatures of all protocols. gRPC and HTTP come last, because other protocols are built on them. */
import { amqpSignature } from './amqp/signature.ts';
import { cassandraSignature } from './cassandra/signature.ts';
import { consulSignature } from './consul/signature.ts';
import { etcdSignature } from './etcd/signature.ts';
import { grpcSignature } from './grpc/signature.ts';
import { hazelcastSignature } from './hazelcast/signature.ts';
import { httpSignature } from './http-signature.ts';
import { kafkaSignature } from './kafka/signature.ts';
import { memcachedSignature } from './memcached/signature.ts';
import { mongodbSignature } from './mongodb/signature.ts';
import { mysqlSignature } from './mysql/signature.ts';
import { natsSignature } from './nats/signature.ts';
import { postgresSignature } from './postgres/signature.ts';
import { redisSignature } from './redis/signature.ts';
import { s3Signature } from './s3/signature.ts';
import { webhdfsSignature } from './webhdfs/signature.ts';
import { zookeeperSignature } from './zookeeper/signature.ts';
import type { Signature } from './signature.ts';

export const genericSignatures: readonly Signature[] = [httpSignature, grpcSignature];

export const signatures: readonly Signature[] = [
  redisSignature,
  postgresSignature,
  mysqlSignature,
  mongodbSignature,
  kafkaSignature,
  cassandraSignature,
  amqpSignature,
  natsSignature,
  etcdSignature,
  consulSignature,
  zookeeperSignature,
  memcachedSignature,
  hazelcastSignature,
  webhdfsSignature,
  s3Signature,
  ...genericSignatures,
];
