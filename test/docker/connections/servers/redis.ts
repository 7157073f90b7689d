import { redis } from '../../../../src/stores/redis/cluster/redis.ts';
import { asArguments } from '../../../../src/stores/redis/cluster/settings.ts';
import { password, pem, type SecuredServer, type Security, user } from '../secured-server.ts';

export function tlsDirectives({ tls, clientCertificate }: Security, port = 6379): readonly string[] {
  if (!tls) return [];
  return [
    'port 0',
    `tls-port ${port}`,
    `tls-cert-file ${pem.cert}`,
    `tls-key-file ${pem.key}`,
    `tls-ca-cert-file ${pem.ca}`,
    `tls-auth-clients ${clientCertificate ? 'yes' : 'no'}`,
    'tls-replication yes',
  ];
}

export const server: SecuredServer = {
  store: redis,
  database: '3',
  configure: security => () => ({
    command: asArguments([
      'protected-mode no',
      ...(security.password ? ['user default off', `user ${user} on >${password} ~* +@all`] : []),
      ...tlsDirectives(security),
    ]),
  }),
};
