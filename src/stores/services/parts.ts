/** The built-in support for two sample services that talk through RabbitMQ. */
import type { StoreParts } from '../store-parts.ts';
import { services } from './cluster/services.ts';

export const parts: StoreParts = {
  clusters: [services],
};
