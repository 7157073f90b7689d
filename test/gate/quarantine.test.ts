/**
 * Known findings do not fail a run, as long as they are where somebody expects them, and no longer than he said.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { loadQuarantine } from '../../src/config/quarantine.ts';
import type { Finding, KnownFinding } from '../../src/diagnosis/finding.ts';
import { withQuarantine } from '../../src/gate/quarantine.ts';
import { conclude } from '../../src/gate/verdict.ts';
import type { Judgement } from '../../src/judge/judging.ts';
import { explanation } from '../../src/report/terminal/terminal.ts';
import type { RunFacts } from '../../src/run/run.ts';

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

interface Found {
  readonly signatures?: readonly string[];
  readonly unexplained?: number;
  readonly today?: string;
  readonly crashed?: string;
  readonly system?: string;
  readonly nemesis?: readonly string[];
}

function verdictOf(found: Found): string {
  const { signatures = ['stale-read:lin-kv'], unexplained = 0, crashed, ...judged } = found;
  const usual = { system: 'store reads=local', nemesis: ['partition-one', 'kill-one'], today: '2026-12-24' };
  const findings = signatures.map(signature => {
    const [violation = ''] = signature.split(':');
    return {
      violation,
      signature,
      title: violation,
      checker: 'a',
      cases: [{ key: 3 }],
      leftOut: 0,
    } as unknown as Finding;
  });
  const diagnosis = withQuarantine({ findings, unexplained, errors: [] }, loaded(entry), { ...usual, ...judged });
  const results = [{ checker: 'a', validity: 'invalid', summary: 'wrong', stats: {}, anomalies: [{}] }];
  const judgement = { results, diagnosis, coverage: { functions: {} } } as unknown as Judgement;
  const concluded = conclude(judgement, crashed ? ({ crashed } as RunFacts) : null);
  const { verdict, title, reasons } = concluded;
  if (crashed) return `${title}\n${explanation(judgement, concluded, 200)}`;
  return [`${verdict}: ${title}`, ...reasons].join('\n');
}

test('a known finding passes, and is named with its owner and its last day', () => {
  expect(verdictOf({})).toMatchInlineSnapshot(`
    "pass: Only known findings
    quarantined until 2026-12-31: stale-read (key 3), reads are local (@storage, #12)"
  `);
});

test('a new finding beside it fails, and is the headline', () => {
  expect(verdictOf({ signatures: ['stale-read:lin-kv', 'wrong-answer:lin-kv'] })).toBe('fail: wrong-answer\na: wrong');
});

test('keys that were not compared with it fail the run, and the message says so', () => {
  expect(verdictOf({ unexplained: 2 })).toMatch(/^fail: More was wrong than .*\n2 wrong keys .* shorter runs[^\n]*$/);
});

test('a node that has died beside it is the headline', () => {
  expect(verdictOf({ crashed: 'n1 exited' })).toMatch(/^A node died\n→ n1 exited\n→ quarantined until/);
  expect(verdictOf({ crashed: 'n1 exited', unexplained: 2 })).toMatch(/^A node died\n→ n1 exited\n/);
});

test('elsewhere the same finding is new, and a line says where it is known', () => {
  const elsewhere = `fail: stale-read
a: wrong
not quarantined here: stale-read:lin-kv, only for store reads=local under the nemesis kill-one, partition-one`;
  expect(verdictOf({ nemesis: ['kill-one'] })).toBe(elsewhere);
  expect(verdictOf({ system: 'store' })).toBe(elsewhere);
  // A plan that was minimised to no faults.
  expect(verdictOf({ nemesis: [] })).toBe(verdictOf({}));
  expect(verdictOf({ nemesis: ['none'] })).toBe(elsewhere);
});

test('an empty list of nemeses in an entry means "none", as in a configuration', () => {
  const text =
    '- {signature: stale-read:lin-kv, system: a, nemesis: [], reason: r, issue: i, owner: o, expires: 2999-01-01}';
  expect(loaded(text)[0]?.nemesis).toEqual(['none']);
});

test('after its last day it fails, and the message says whom to ask', () => {
  expect(verdictOf({ today: '2026-12-31' })).toMatch(/^pass/);
  expect(verdictOf({ today: '2027-01-01' })).toMatchInlineSnapshot(`
    "fail: stale-read
    a: wrong
    the quarantine ended on 2026-12-31: stale-read (key 3), reads are local (@storage, #12)"
  `);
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
    there is no nemesis "kill-eno" (line 3; did you mean "kill-one"? (or give the path of a .yaml file))
    accepted 1
    reads: "serialisable" is not known (line 2; did you mean "serializable"?)
    etcd has no setting "reeds" (line 2; did you mean "reads"?)
    accepted 1
    there is no bug "stale-reed" (line 2; did you mean "stale-read"? (ordeal list bugs))
    accepted 1
    must be a list (line 1; null)
    signature: "stale-reed:lin-kv" is not the signature of a finding (line 1; did you mean "stale-read"?)
    signature: "stale-read" is not the signature of a finding (line 1; it looks like stale-read:lin-kv, and stands in verdict.json under diagnosis.findings)
    expires: "2026-02-30" is not a day (line 7; 2027-03-31)
    owner is missing (line 1; null)
    unknown key "because" (line 4; one of signature, system, nemesis, reason, issue, owner, expires)"
  `);
});

test('of two entries for one finding, the one that lasts longer holds', () => {
  const known = loaded(entry.replace('2026-12-31', '2020-01-01') + entry);
  const diagnosis = { findings: [{ signature: 'stale-read:lin-kv' } as Finding], unexplained: 0, errors: [] };
  const here = { system: 'store reads=local', nemesis: ['kill-one', 'partition-one'], today: '2026-12-24' };
  expect(withQuarantine(diagnosis, known, here).findings[0]?.quarantine?.isOver).toBe(false);
});
