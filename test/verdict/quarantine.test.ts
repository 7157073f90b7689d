/**
 * Known findings do not fail a run, as long as they are where somebody expects them, and no longer than he said.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { loadQuarantine } from '../../src/config/quarantine.ts';
import type { KnownFinding } from '../../src/diagnosis/finding.ts';
import { defaultPolicy } from '../../src/verdict/policy.ts';
import { recordOf } from '../../src/verdict/problems.ts';
import { quarantineMark, resolveQuarantine } from '../../src/verdict/quarantine.ts';
import { decideRun } from '../../src/verdict/run.ts';

const directory = mkdtempSync(join(tmpdir(), 'ordeal-quarantine-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const entry = `- signature: stale-read:lin-kv
  system: store reads=local
  nemesis: [kill-one, partition-one]
  reason: reads are local
  issue: '#12'
  owner: '@storage'
  expires: 2026-12-31
`;

function loaded(text: string): readonly KnownFinding[] {
  const file = join(directory, 'known.yaml');
  writeFileSync(file, text);
  return loadQuarantine(file);
}

const here = { system: 'store reads=local', nemesis: ['partition-one', 'kill-one'] };
const policyOf = ({ text = entry, date = '2026-12-24', ...place }) => ({
  ...defaultPolicy,
  date,
  ...resolveQuarantine(loaded(text), { ...here, ...place }),
});

function verdictOf({ signatures = ['stale-read:lin-kv'], unexplained = 0, crashed = null, ...policy }) {
  const findings = signatures.map(signature => {
    const [violation] = signature.split(':');
    return { violation, signature, title: violation, checker: 'a' };
  });
  const results = [{ checker: 'a', validity: 'invalid', summary: 'wrong', stats: {}, anomalies: [] }];
  const checked = { header: { workload: 'lin-kv' }, results, diagnosis: { findings, unexplained } };
  return decideRun(recordOf(checked, { crashed }), policyOf(policy)).verdict;
}

test('a known finding passes, and is named with its owner and its last day', () => {
  expect(verdictOf({})).toMatchObject({ verdict: 'pass', reasons: [expect.stringMatching(/2026-12-31.*@storage/)] });
});

test('a new finding beside it fails, and is the headline', () => {
  const signatures = ['stale-read:lin-kv', 'wrong-answer:lin-kv'];
  expect(verdictOf({ signatures })).toMatchObject({ verdict: 'fail', cause: signatures[1], title: 'wrong-answer' });
});

test('undiagnosed violations fail the run, and the known finding is not their cause', () => {
  const { verdict, cause } = verdictOf({ unexplained: 2 });
  expect([verdict, cause]).toEqual(['fail', undefined]);
});

test.each([0, 2])('a node that has died beside it and %i undiagnosed violations is the headline', unexplained => {
  const verdict = verdictOf({ crashed: 'n1 exited', unexplained });
  expect(verdict).toMatchObject({ verdict: 'fail', cause: 'node-died:lin-kv', reasons: ['n1 exited'] });
});

test('elsewhere the same finding is new, and a line says where it is known', () => {
  const elsewhere = {
    verdict: 'fail',
    reasons: ['a: wrong', expect.stringMatching(/reads=local .* kill-one, partition-one/)],
  };
  for (const place of [{ nemesis: ['kill-one'] }, { system: 'store' }, { nemesis: ['none'] }])
    expect(verdictOf(place)).toMatchObject(elsewhere);
  // A plan that was minimised to no faults.
  expect(verdictOf({ nemesis: [] })).toEqual(verdictOf({}));
});

test('an empty list of nemeses in an entry means "none", as in a configuration', () => {
  const text =
    '- {signature: stale-read:lin-kv, system: a, nemesis: [], reason: r, issue: i, owner: o, expires: 2999-01-01}';
  expect(loaded(text)[0]?.nemesis).toEqual(['none']);
});

test('after its last day it fails, and the message says whom to ask', () => {
  expect(verdictOf({ date: '2026-12-31' }).verdict).toBe('pass');
  const reasons = ['a: wrong', expect.stringMatching(/2026-12-31.*@storage/)];
  expect(verdictOf({ date: '2027-01-01' })).toMatchObject({ verdict: 'fail', reasons });
});

test('a mistake in the file is told with its place', () => {
  const complaint = (text: string): string => {
    try {
      return `accepted ${loaded(text).length}`;
    } catch (error) {
      const { message, place, hint } = error as { message: string; place: { line?: number }; hint: string | null };
      return `${message} (line ${place.line}; ${hint})`;
    }
  };
  const changed = (from: string, to: string): string => complaint(entry.replace(from, to));
  expect(
    [
      complaint(''),
      changed('kill-one', 'kill-eno'),
      changed('kill-one', 'own/faults.yaml'),
      changed('store reads=local', 'etcd reads=serialisable'),
      changed('store reads=local', 'etcd reeds=serializable'),
      changed('store reads=local', 'etcd reads=serializable'),
      changed('store reads=local', 'toy with stale-reed'),
      changed('store reads=local', 'toy with stale-read'),
      complaint('a: b'),
      changed('stale-read:', 'stale-reed:'),
      changed(':lin-kv', ''),
      changed('2026-12-31', '2026-02-30'),
      changed("  owner: '@storage'\n", ''),
      changed('reason', 'because'),
    ].join('\n'),
  ).toMatchInlineSnapshot(`
    "accepted 0
    there is no fault or nemesis "kill-eno" (line 3; did you mean "kill-one"?)
    accepted 1
    reads: "serialisable" is not known (line 2; did you mean "serializable"?)
    etcd has no setting "reeds" (line 2; did you mean "reads"?)
    accepted 1
    there is no bug "stale-reed" (line 2; did you mean "stale-read"? (ordeal list bugs))
    accepted 1
    must be a list (line 1; null)
    signature: "stale-reed:lin-kv" is not a finding signature (line 1; did you mean "stale-read"?)
    signature: "stale-read" is not a finding signature (line 1; signatures look like stale-read:lin-kv and are listed in verdict.json under diagnosis.findings)
    expires: "2026-02-30" is not a date (line 7; 2027-03-31)
    owner is missing (line 1; null)
    unknown key "because" (line 4; one of signature, system, nemesis, reason, issue, owner, expires)"
  `);
});

test('of two entries for one finding, the one that lasts longer holds', () => {
  const text = entry.replace('2026-12-31', '2020-01-01') + entry;
  expect(quarantineMark('stale-read:lin-kv', policyOf({ text })).quarantine.isOver).toBe(false);
  expect(verdictOf({ text }).verdict).toBe('pass');
});
