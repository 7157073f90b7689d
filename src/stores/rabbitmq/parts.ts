/** The built-in support for RabbitMQ, and other AMQP brokers. */
import type { StoreParts } from '../store-parts.ts';
import { amqpProtocol } from './client/amqp.ts';
import { amqpSignature } from './client/signature.ts';
import { rabbitmq } from './cluster/rabbitmq.ts';

export const parts: StoreParts = {
  clusters: [rabbitmq],
  protocols: [amqpProtocol],
  signature: amqpSignature,
  signatureRank: 7,
};
