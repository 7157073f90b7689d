import { redisSentinel } from '../../../../src/stores/redis/cluster/redis-sentinel.ts';
import { withLines } from '../../conformance/server.ts';
import { password, type SecuredServer } from '../secured-server.ts';
import { tlsDirectives } from './redis.ts';

export const server: SecuredServer = {
  store: redisSentinel,
  nodes: 3,
  database: '3',
  login: security => (security.password ? { password } : {}),
  configure: security => (builtIn, context) => {
    const sentinel = builtIn.beside!['sentinel']!;
    const forServer = withLines('/ordeal/redis.conf', {
      add: [
        ...(security.password ? [`requirepass ${password}`, `masterauth ${password}`] : []),
        ...tlsDirectives(security),
      ],
    });
    const forSentinel = withLines('/ordeal/sentinel.conf', {
      add: [
        ...(security.password ? [`sentinel auth-pass m ${password}`] : []),
        // In the other modes, only the servers have a password.
        ...(security.clientCertificate ? [`requirepass ${password}`] : []),
        ...tlsDirectives(security, 26379),
      ],
    });
    const start = { entrypoint: ['redis-sentinel'], command: ['/ordeal/sentinel.conf'] };
    return {
      ...forServer(builtIn, context),
      beside: { sentinel: { ...sentinel, ...start, ...forSentinel(sentinel, context) } },
    };
  },
};
