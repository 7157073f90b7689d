/** MinIO always needs a signature, and cannot demand a client certificate. */
import { minio } from '../../../../src/stores/minio/cluster/minio.ts';
import { password, pem, type SecuredServer, user } from '../secured-server.ts';

const certificates = `cp ${pem.cert} /certs/public.crt && cp ${pem.key} /certs/private.key`;

export const server: SecuredServer = {
  store: minio,
  modes: ['password', 'tls'],
  database: 'my-bucket',
  login: () => ({ user, password }),
  configure:
    ({ tls }) =>
    ({ environment }) => ({
      environment: { ...environment, MINIO_ROOT_USER: user, MINIO_ROOT_PASSWORD: password },
      entrypoint: ['sh', '-c'],
      command: [
        `mkdir -p /certs && ${tls ? certificates : 'true'} && exec minio server --certs-dir /certs /data/drive`,
      ],
    }),
};
