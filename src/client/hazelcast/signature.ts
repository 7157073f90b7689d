/** Recognises Hazelcast members. */
import { httpGreeting, type Signature, variable } from '../signature.ts';

export const hazelcastSignature: Signature = {
  protocol: 'hazelcast',
  products: [
    {
      family: 'hazelcast',
      image: /^hazelcast(-enterprise)?$/,
      port: 5701,
      portSettings: [variable('HZ_NETWORK_PORT_PORT')],
    },
  ],
  greeting: { send: httpGreeting('GET /hazelcast/health'), answer: /nodeState/i },
};
