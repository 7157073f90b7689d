import { mongodb } from '../../../../src/stores/mongodb/cluster/mongodb.ts';
import { message } from '../../../stores/mongodb/client/scripted-server.ts';
import { password, pem, type SecuredServer, user } from '../secured-server.ts';

const database = 'shop';
const mongod = "mongod --dbpath /data --wiredTigerEngineConfigString 'log=(file_max=16MB)'";

/** The image has no MongoDB shell, so bash sends the command to a temporary server. */
function createUserIn($db: string): string {
  const command = message({ createUser: user, pwd: password, roles: [{ role: 'readWrite', db: database }], $db });
  return `${mongod} --port 27018 &
    until exec 3<>/dev/tcp/127.0.0.1/27018; do sleep 0.2; done 2>/dev/null
    echo ${command.toString('base64')} | base64 -d >&3; head -c 1 <&3; kill $!; wait`;
}

export const server: SecuredServer = {
  store: mongodb,
  database,
  dropsSilently: true,
  configure: security => () => {
    const flags = [
      security.password && '--auth',
      security.tls && `--tlsMode requireTLS --tlsCertificateKeyFile ${pem.both} --tlsCAFile ${pem.ca}`,
      security.tls && !security.clientCertificate && '--tlsAllowConnectionsWithoutCertificates',
    ].filter(Boolean);
    // The two cells with a password cover both places where a user can be defined.
    const setup = security.password ? createUserIn(security.tls ? 'admin' : database) : '';
    return { entrypoint: ['bash', '-c', `${setup}\nexec ${mongod} --bind_ip_all ${flags.join(' ')}`], command: [] };
  },
};
