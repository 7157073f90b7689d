/** Which MySQL server is the primary, from what it says about itself. */
import { expect, test } from 'vitest';
import { roleOf } from '../../../../src/stores/mariadb/client/primary.ts';

function server({ readOnly = 0, variables = {}, status = {}, member = null, follows = false, replicas = 0 }) {
  const answers = [
    [/@@global.read_only/, [[readOnly]]],
    [/^SHOW VARIABLES/, Object.entries(variables)],
    [/^SHOW GLOBAL STATUS/, Object.entries(status)],
    [/replication_group_members/, member ? [member] : []],
    [/^SHOW REPLICA STATUS/, follows ? [['Waiting for source to send event']] : []],
    [/^SHOW REPLICAS/, Array.from({ length: replicas }, () => [1])],
  ];
  return { ended: false, query: async statement => ({ rows: answers.find(([asks]) => asks.test(statement))[1] }) };
}

const group = mode => ({ group_replication_single_primary_mode: mode });

test.each([
  ['the primary of a group', { variables: group('ON'), member: ['ONLINE', 'PRIMARY'] }, true],
  ['a secondary', { readOnly: 1, variables: group('ON'), member: ['ONLINE', 'SECONDARY'] }, false],
  ['a secondary that was made writable', { variables: group('ON'), member: ['ONLINE', 'SECONDARY'] }, false],
  ['an expelled primary', { readOnly: 1, variables: group('ON'), member: ['ERROR', ''] }, false],
  ['a server that has not joined', { variables: group('ON'), member: ['OFFLINE', ''] }, undefined],
  ['one of several primaries', { variables: group('OFF'), member: ['ONLINE', 'PRIMARY'] }, undefined],
  ['a node of Galera', { variables: { wsrep_on: 'ON' }, status: { Slaves_connected: 1 } }, undefined],
  ['a source', { replicas: 2 }, true],
  ['a source of MariaDB', { readOnly: 'OFF', status: { Slaves_connected: 1 } }, true],
  ['a writable replica', { follows: true }, false],
  ['one of two sources', { follows: true, replicas: 1 }, undefined],
  ['a single server', {}, undefined],
])('whether %s leads', async (_, facts, leads) => {
  expect((await roleOf(server(facts)))?.leads).toBe(leads);
});
