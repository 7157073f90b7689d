import { nats } from '../../../../src/stores/nats/cluster/nats.ts';
import { password, pem, type SecuredServer, user } from '../secured-server.ts';

export const server: SecuredServer = {
  store: nats,
  database: 'shop',
  configure: security => () => {
    const tls = { cert_file: pem.cert, key_file: pem.key, ca_file: pem.ca, verify: security.clientCertificate };
    const lines = [
      'jetstream { store_dir: /data }',
      security.password ? `authorization: ${JSON.stringify({ user, password })}` : '',
      security.tls ? `tls: ${JSON.stringify(tls)}` : '',
    ];
    return { files: { '/ordeal/nats.conf': `${lines.join('\n')}\n` } };
  },
};
