/** beanstalkd, a work queue on a single server. With `-f0` it syncs its log before it responds. */
import { fileURLToPath } from 'node:url';
import { OrdealError } from 'ordeal';
import { connect, port } from './client.js';

/** @type {import('ordeal').Store} */
export const beanstalkd = {
  name: 'beanstalkd',
  summary: 'beanstalkd, a work queue with a write-ahead log',
  ports: [port],
  workloads: () => ['queue', 'jobs'],
  defaults: () => ({ workload: 'queue', nemesis: ['kill-one'], nodes: 1 }),
  connect,
  async ready(context) {
    const client = await connect(context);
    try {
      await client.invoke({ f: 'peek', value: 1 });
      return null;
    } finally {
      await client[Symbol.asyncDispose]();
    }
  },
  pod({ nodes }) {
    if (nodes.length > 1) throw new OrdealError('beanstalkd is a single server', { code: 'UNSUPPORTED_NODES' });
    return {
      image: { name: 'beanstalkd', build: { directory: fileURLToPath(new URL('image', import.meta.url)) } },
      command: ['beanstalkd', '-b', '/data', '-f0', '-s', '1000000'],
      data: { path: '/data' },
    };
  },
};
