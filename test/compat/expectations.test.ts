/** In 1.0.0, `expect.anomaly` matched any part of a signature or title. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { planWork } from '../../src/cli/run/run-session.ts';
import { isNamedBy } from '../../src/verdict/policy.ts';
import { fuzzRuns } from '../fuzz-runs.ts';
import { scratchDirectory } from '../history/files.ts';
import { problems } from '../verdict/combinations.ts';

async function planned(anomaly: string) {
  const file = join(scratchDirectory(), 'cases.yaml');
  writeFileSync(
    file,
    JSON.stringify({ nemesis: 'none', cases: [{ name: 'a', expect: { verdict: 'fail', anomaly } }] }),
  );
  return (await planWork(file, {})).works[0]!.plans[0]!;
}

test('any part of an id or a title is accepted, and names its finding', async () => {
  const parts = fc
    .tuple(fc.constantFrom('lost-write', 'Acknowledged writes were lost'), fc.nat(9), fc.nat(30))
    .map(([text, from, length]) => text.slice(from, from + length + 1));
  const property = fc.asyncProperty(parts, async part => isNamedBy((await planned(part)).expect!, problems.lost));
  await fc.assert(property, { numRuns: fuzzRuns(100, 15) });
});

test.each([
  ['skew', 1],
  ['write:g-set', 1],
  ['lost-write:g-set', 0],
  ['lost', 0],
])('%s gives %i warnings', async (anomaly, count) => {
  expect((await planned(anomaly)).planned.notices).toHaveLength(count);
});

test.each(['phantom', 'skew'])('%s does not name a phantom read', name => {
  const found = { ...problems.lost, id: 'phantom-read', signature: 'phantom-read:w' };
  expect(isNamedBy({ verdict: 'fail', anomaly: [name] }, found)).toBe(false);
});
