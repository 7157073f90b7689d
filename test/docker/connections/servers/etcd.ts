import { etcd } from '../../../../src/stores/etcd/cluster/etcd.ts';
import { withArguments } from '../../conformance/server.ts';
import { password, pem, type SecuredServer } from '../secured-server.ts';

export const server: SecuredServer = {
  store: etcd,
  // The client of locks is a process of its own, and watches use gRPC.
  workloads: ['lin-kv', 'lock', 'watch'],
  login: security => (security.password ? { user: 'root', password } : {}),
  configure({ tls, clientCertificate }) {
    const url = `${tls ? 'https' : 'http'}://0.0.0.0:2379`;
    // At the default cost, the logins of several clients outlast their timeout on a busy host.
    return withArguments(`--bcrypt-cost 4 --data-dir /data --listen-client-urls ${url},http://127.0.0.1:2479 --advertise-client-urls ${url}
    ${tls ? `--cert-file ${pem.cert} --key-file ${pem.key}` : ''}
    ${clientCertificate ? `--client-cert-auth --trusted-ca-file ${pem.ca}` : ''}`);
  },
  setup: security =>
    (security.password ? [`user add root:${password}`, 'auth enable'] : []).map(
      each => `etcdctl --endpoints 127.0.0.1:2479 ${each}`,
    ),
};
