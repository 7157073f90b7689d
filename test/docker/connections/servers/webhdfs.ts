import { hdfs } from '../../../../src/stores/hdfs/cluster/hdfs.ts';
import { pem, type SecuredServer } from '../secured-server.ts';

const xml = (properties: Readonly<Record<string, string | boolean>>): string =>
  Object.entries(properties)
    .map(([name, value]) => `<property><name>${name}</name><value>${value}</value></property>`)
    .join('');

export const server: SecuredServer = {
  store: hdfs,
  nodes: 2,
  modes: ['tls', 'mutual'],
  login: () => ({ user: 'root' }),
  configure:
    ({ clientCertificate }) =>
    ({ command = [], files = {} }) => {
      const site = xml({
        'dfs.http.policy': 'HTTPS_ONLY',
        'dfs.namenode.https-address': '0.0.0.0:9870',
        'dfs.datanode.https.address': '0.0.0.0:9864',
        'dfs.client.https.need-auth': clientCertificate,
      });
      const stores = xml({
        'ssl.server.keystore.location': '/tmp/keys',
        'ssl.server.keystore.password': 'changeit',
        'ssl.server.truststore.location': '/tmp/trusted',
        'ssl.server.truststore.password': 'changeit',
      });
      return {
        command: [
          `openssl pkcs12 -export -in ${pem.both} -out /tmp/keys -passout pass:changeit
      keytool -importcert -noprompt -file ${pem.ca} -keystore /tmp/trusted -storepass changeit
      ${command.join(' ')}`,
        ],
        files: {
          '/etc/hdfs/hdfs-site.xml': files['/etc/hdfs/hdfs-site.xml']!.replace('<configuration>', `$&${site}`),
          '/etc/hdfs/ssl-server.xml': `<configuration>${stores}</configuration>`,
        },
      };
    },
};
