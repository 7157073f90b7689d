import { cassandra } from '../../../../src/stores/cassandra/cluster/cassandra.ts';
import { withLines } from '../../conformance/server.ts';
import { pem, type SecuredServer } from '../secured-server.ts';

export const server: SecuredServer = {
  store: cassandra,
  database: 'Shop',
  // The default superuser, which exists only some seconds after the port has opened.
  login: ({ password }) => (password ? { user: 'cassandra', password: 'cassandra' } : {}),
  configure({ password, tls, clientCertificate }) {
    const encryption = {
      enabled: true,
      optional: false,
      ssl_context_factory: { class_name: 'org.apache.cassandra.security.PEMBasedSslContextFactory' },
      keystore: pem.both,
      truststore: pem.ca,
      require_client_auth: clientCertificate,
    };
    const add = [
      password ? 'authenticator: PasswordAuthenticator' : '',
      tls ? `client_encryption_options: ${JSON.stringify(encryption)}` : '',
    ];
    return withLines('/ordeal/cassandra.yaml', { add });
  },
};
