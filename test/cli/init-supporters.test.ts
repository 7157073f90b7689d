/** `init` omits a service that only supports the store, and never a follower. */
import { expect, test } from 'vitest';
import { supportersAmong } from '../../src/cli/init/supporters.ts';

/** Each service is its name, its role in the survey, and the services that it refers to. */
function omitted(services: string): readonly string[] {
  const rows = services.split(', ').map(row => row.split(' ') as [string, string, ...string[]]);
  const candidates = rows.map(([name, , ...known]) => ({ name, text: known.join(' '), service: { container: {} } }));
  const facts = rows.map(([name, role]) => ({ name, role, evidence: [] }));
  return supportersAmong(candidates as never, facts as never).map(({ name }) => name);
}

test.each([
  'keys rejects, db1 serves keys, db2 serves keys, db3 serves keys',
  'keys separate, db1 serves, db2 serves, db3 rejects',
  'keys rejects, db serves keys',
])('omits keys of: %s', services => {
  expect(omitted(services)).toEqual(['keys']);
});

test.each([
  'db1 serves, db2 serves, db3 separate',
  'primary serves, replica1 rejects primary, replica2 rejects primary',
  'seed rejects, node1 serves seed, node2 rejects seed',
  'alpha serves beta gamma, beta serves alpha gamma, gamma separate alpha beta',
  'alpha serves, beta rejects, gamma rejects',
  'keys silent, db1 serves keys, db2 serves keys',
])('omits nothing of: %s', services => {
  expect(omitted(services)).toEqual([]);
});
