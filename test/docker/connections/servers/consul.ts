import { consul } from '../../../../src/stores/consul/cluster/consul.ts';
import { password, pem, type SecuredServer } from '../secured-server.ts';

export const server: SecuredServer = {
  store: consul,
  login: security => (security.password ? { password } : {}),
  configure:
    security =>
    (_, { node }) => ({
      files: {
        '/ordeal/consul.json': JSON.stringify({
          server: true,
          bootstrap_expect: 1,
          data_dir: '/data',
          disable_update_check: true,
          bind_addr: node.peerAddress,
          client_addr: '0.0.0.0',
          performance: { raft_multiplier: 1 },
          ...(security.password && {
            primary_datacenter: 'dc1',
            acl: { enabled: true, default_policy: 'deny', tokens: { master: password } },
          }),
          ...(security.tls && {
            ports: { http: -1, https: 8500 },
            ca_file: pem.ca,
            cert_file: pem.cert,
            key_file: pem.key,
            verify_incoming_https: security.clientCertificate,
          }),
        }),
      },
    }),
};
