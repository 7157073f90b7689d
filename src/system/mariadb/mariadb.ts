/**
 * MariaDB 10.11 as a single server. docs/stores/databases.md#mariadb says what passes and what fails.
 */
import { mysqlProtocol } from '../../client/mysql/mysql.ts';
import { type DockerDescription, requireSingleNode } from '../docker/description.ts';
import { createData, dataFolder, mariadbSettings, promises, server } from './settings.ts';

// `exec` puts the server in the place of the shell, so that signals reach it.
const start = `test -e ${dataFolder} || { ${createData}; }; exec mariadbd "$@"`;

export const mariadb = {
  ...mysqlProtocol,
  name: 'mariadb',
  summary: 'MariaDB 10.11, a single server',
  tuning: { 'log-size': ['4M'] },
  expected: {
    keeps: 'serializable transactions, and every one that it has acknowledged',
    breaks: { finds: 'lost elements', workload: 'g-set', nemesis: 'kill-one', settings: { flush: '0' } },
  },
  settings: mariadbSettings,
  promises,
  defaults: () => ({ workload: 'list-append', nemesis: ['kill-one'], nodes: 1, concurrency: '6' }),
  pod({ nodes, settings }) {
    requireSingleNode(nodes, { name: 'mariadb', cluster: 'galera' });
    return server(start, settings);
  },
} satisfies DockerDescription<typeof mariadbSettings>;
