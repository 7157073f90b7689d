/** Shards of one test merge from any machine, and a shard of another test never stands in for a lost one. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { present } from '../../src/base/assert.ts';
import { type AuditFlags, planAudits } from '../../src/cli/audit/audit-session.ts';
import { identityOf, type PlannedWork, planWork, type RunFlags } from '../../src/cli/run/run-session.ts';
import { missingShards, type ShardRecord } from '../../src/report/many-runs/shards.ts';
import { beginShard } from '../../src/session/episodes/shard-record.ts';
import { fuzzRuns } from '../fuzz-runs.ts';
import { scratchDirectory } from '../history/files.ts';

type Identity = Pick<ShardRecord, 'cases' | 'selection' | 'variant'>;
type Files = Readonly<Record<string, string>>;

const toy = 'system: toy\nprofiles: {gate: {nodes: 3}}\n';
const etcd = 'system: etcd\n';
const described = (keys: string): string => `system: {client: redis, ${keys}}\n`;
const companions: Files = {
  Dockerfile: 'FROM scratch\n',
  'other/Dockerfile': 'FROM scratch\n',
  'conf/store.conf': '',
  'conf/kv.proto': 'syntax = "proto3"; message M { string key = 1; } service Kv { rpc Get(M) returns (M); }',
  'compose.yaml': 'services:\n  n1: {build: ., volumes: ["./conf:/conf:ro"]}\n',
  'faults/own.yaml': 'hypothesis: It survives.\nsteps:\n  - {fault: kill, for: 1s}\n',
};

/** Returns the path of the configuration in a new checkout. */
function checkout(configuration: string, file = 'a.yaml'): string {
  const folder = scratchDirectory();
  for (const [name, text] of Object.entries({ ...companions, [file]: configuration })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return join(folder, file);
}

const identityIn = ({ works }: PlannedWork, target: string): Identity => identityOf(present(works.at(-1)), target);

async function ofRun(target: string, flags: Partial<RunFlags> = {}): Promise<Identity> {
  return identityIn(await planWork(target, { seed: '1', episodes: 2, ...flags }), target);
}

async function ofAudit(target: string, index: number, flags: Partial<AuditFlags> = {}): Promise<Identity> {
  const shard = { index, count: 2 };
  return identityIn(await planAudits(target, { seed: '1', out: scratchDirectory(), shard, ...flags }), target);
}

function gaps(shards: readonly (Identity & Pick<ShardRecord, 'index' | 'count'>)[]): readonly string[] {
  const out = scratchDirectory();
  for (const shard of shards) beginShard(out, { seed: '1', ...shard })({ withoutTurn: [], runs: [] });
  return gapsIn(out);
}

function gapsIn(out: string): readonly string[] {
  const files = readdirSync(out).flatMap(name => (name.startsWith('shard-') ? join(out, name) : []));
  return missingShards(files, { names: new Set(), since: null });
}

const halves = (...both: Identity[]): readonly string[] =>
  gaps(both.map((identity, at) => ({ ...identity, index: at + 1, count: 2 })));

test.each([
  toy,
  `${toy}nemesis: faults/own.yaml`,
  'bin: node ./conf/store.conf',
  described('build: .'),
  described('compose: compose.yaml, nodes: [n1]'),
  'system: {image: store, ports: [1], workloads: [lin-kv], client: {command: node ./conf/store.conf}}',
  'system: {image: store, workloads: [lin-kv], client: {proto: conf/kv.proto, import-paths: conf, port: 1, functions: {read: {request: Kv/Get, ok: {value: $.key}}, write: &set {request: Kv/Get, ok: OK}, cas: *set}}}',
])('shards merge from different checkouts and file names of %j', async text => {
  expect(halves(await ofRun(checkout(text)), await ofRun(checkout(text, 'b.yaml')))).toEqual([]);
});

test.each<Partial<RunFlags>>([
  { jobs: 4, for: 60_000 },
  { slower: 2, timeout: '5s', rate: 10, concurrency: '3', timeLimit: '1m', convergeWithin: '1m' },
  { nodes: 5, workload: 'lin-kv' },
])('a shard with %j is part of the same test', async flags => {
  expect(halves(await ofRun('toy'), await ofRun(checkout(toy), flags))).toEqual([]);
});

test('each shard may have its own running store', async () => {
  const at = (host: string): Promise<Identity> => ofRun(checkout(described(`endpoints: {n1: "${host}:6379"}`)));
  expect(halves(await at('one.invalid'), await at('two.invalid'))).toEqual([]);
});

test.each<[string, string, Partial<RunFlags>]>([
  [toy, etcd, {}],
  [toy, `${toy}cases: [{name: other}]`, {}],
  [toy, toy, { profile: 'gate' }],
  [toy, `${toy}overlap: false`, {}],
  [toy, toy, { bug: ['stale-read'] }],
  [toy, toy, { workload: 'g-set' }],
  [toy, toy, { nemesis: ['none'] }],
  [toy, toy, { consistency: 'sequential' }],
  [toy, toy, { threshold: ['latency_p99 < 2s'] }],
  [etcd, etcd, { set: ['reads=serializable'] }],
  [described('name: s, image: "store:1"'), described('name: s, image: "store:2"'), {}],
  [described('name: s, build: .'), described('name: s, build: other'), {}],
])('shard 1 of %j and shard 2 of %j with %j each miss the other half', async (one, other, flags) => {
  expect(halves(await ofRun(checkout(one)), await ofRun(checkout(other), flags))).toHaveLength(2);
});

test('shards of an audit merge only with those of the same audit', async () => {
  const first = await ofAudit(checkout(toy), 1);
  expect(halves(first, await ofAudit(checkout(toy), 2, { slower: 2 }))).toEqual([]);
  expect(halves(first, await ofAudit('toy', 2, { fault: ['kill'] }))).toHaveLength(2);
  expect(halves(first, await ofAudit('toy', 2, { nodes: 5 }))).toHaveLength(2);
  expect(halves(first, await ofAudit(checkout(`${toy}overlap: false`), 2))).toHaveLength(2);
  expect(halves(first, await ofRun('toy'))).toHaveLength(2);
});

test('a configuration that looks like another checkout does not hide a lost shard', async () => {
  const [one, other] = [await ofRun(checkout(toy)), await ofRun(checkout(toy))];
  const shards = [1, 2].flatMap(index => [one, other].map(identity => ({ ...identity, index, count: 2 })));
  expect(gaps(shards)).toEqual([]);
  for (const lost of shards) expect(gaps(shards.filter(shard => shard !== lost))).toHaveLength(1);
});

test('any invocations on any machines are complete with all shards, and not without one', () => {
  const invocation = fc.record({
    selection: fc.constantFrom('a', 'b'),
    machines: fc.array(fc.nat(2), { minLength: 4 }),
  });
  const invocations = fc.array(invocation, { minLength: 1, maxLength: 3 });
  fc.assert(
    fc.property(invocations, fc.integer({ min: 2, max: 4 }), fc.nat(), (all, count, lost) => {
      const shards = all.flatMap(({ selection, machines }, number) =>
        machines
          .slice(0, count)
          .map((machine, at) => ({ cases: [], selection, variant: `${number} ${machine}`, index: at + 1, count })),
      );
      expect(gaps([...shards, present(shards[0])])).toEqual([]);
      expect(gaps(shards.toSpliced(lost % shards.length, 1))).toHaveLength(1);
    }),
    { numRuns: fuzzRuns(100, 20) },
  );
});

test('records of 1.0.0 merge by seed and count', () => {
  const out = scratchDirectory();
  const missing = [1, 2].map(index => {
    const record = { seed: '1', index, count: 2, startedAt: '2026-11-21T11:00:00Z', hasEnded: true };
    writeFileSync(join(out, `shard-${index}-of-2-1.json`), JSON.stringify(record));
    return gapsIn(out).length;
  });
  expect(missing).toEqual([1, 0]);
});
