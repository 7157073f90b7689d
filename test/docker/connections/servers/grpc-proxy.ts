/** gRPC with a password, which nginx checks in front of etcd. */
import { join } from 'node:path';
import { listen, nginx } from '../nginx.ts';
import type { SecuredServer } from '../secured-server.ts';
import { server as direct } from './grpc.ts';

const behind = 'http://127.0.0.1:2479';

export const server: SecuredServer = {
  ...direct,
  modes: ['password', 'mutual'],
  configure: security => () => ({
    ...nginx(`http { server { ${listen(2379, security).replace(';', ' http2;')}
      error_page 496 = @denied; location @denied { return 401; }
      location / { auth_basic store; auth_basic_user_file /tls/users;
        grpc_set_header authorization ""; grpc_pass 127.0.0.1:2479; } } }`),
    image: { name: 'test-etcd-nginx', build: { directory: join(import.meta.dirname, '../etcd-behind-nginx') } },
    entrypoint: ['sh', '-c'],
    command: [
      `etcd --data-dir /data --listen-client-urls ${behind} --advertise-client-urls ${behind} & exec nginx -c /tls/nginx.conf`,
    ],
  }),
};
