import { redisCluster } from '../../../../src/stores/redis/cluster/redis-cluster.ts';
import { words } from '../../conformance/server.ts';
import { password, type SecuredServer } from '../secured-server.ts';
import { tlsDirectives } from './redis.ts';

export const server: SecuredServer = {
  store: redisCluster,
  nodes: 3,
  login: security => (security.password ? { password } : {}),
  configure:
    security =>
    ({ command = [] }, { node }) => ({
      command: [
        ...command,
        ...[
          `cluster-announce-hostname ${node.name}`,
          'cluster-preferred-endpoint-type hostname',
          ...(security.password ? [`requirepass ${password}`] : []),
          ...(security.tls ? ['tls-cluster yes', ...tlsDirectives(security)] : []),
        ].flatMap(directive => words(`--${directive}`)),
      ],
    }),
};
