/** A program for the API of 1.0.0. It compiles and passes with that release, so it must never be adapted. */
import assert from 'node:assert/strict';
import * as ordeal from 'ordeal';
import { check } from 'ordeal/check';
import { simulate, toyStore } from 'ordeal/fast-check';
import { modelByName } from 'ordeal/models';

const done = (f: string, key: string, input: unknown, value?: unknown): ordeal.SimpleEvent[] => [
  { process: 0, type: 'invoke', f, key, value: input },
  { process: 0, type: 'ok', value },
];

// Keys are independent unless a model says otherwise, also in a model that is derived from a built-in one.
const derived: ordeal.Model = { ...modelByName('register'), name: 'derived' };
const events = [...done('write', 'x', 1), ...done('read', 'y', null, null)];
assert.equal(check(events, derived).validity, 'valid');
assert.equal(check(events, { ...derived, spansKeys: true }).validity, 'invalid');
assert.equal(check(done('read', 'x', null, 5), modelByName('register'), { initial: 5 }).validity, 'valid');

const counts: ordeal.Checker = {
  name: 'counts',
  summary: 'counts operations',
  check: ({ operations }) => ({ checker: 'counts', validity: 'valid', summary: '', stats: { all: operations.length } }),
};
const file = 'runs/lost-element/history.jsonl';
const { results, diagnosis } = await ordeal.judge({ file, checkers: ['set', counts] });
assert.equal(results.at(-1)?.stats['all'], ordeal.readHistory(file).operations.length);
assert.equal(diagnosis.findings[0]?.signature, 'lost-write:g-set');
await assert.rejects(ordeal.planRun({ system: 'no-such-system' }), ordeal.OrdealError);
assert.equal(ordeal.defineConfig({ system: 'etcd', profiles: { gate: { 'time-limit': '15s' } } }).system, 'etcd');

const data = new Map<unknown, unknown>();
class MapClient implements ordeal.Client {
  async invoke({ f, key, value }: ordeal.Invocation): Promise<ordeal.Completion> {
    if (f === 'read') return { type: 'ok', value: data.get(key) ?? null };
    if (value === 2) throw new ordeal.DefiniteError('busy');
    data.set(key, value);
    return { type: 'ok' };
  }
  async [Symbol.asyncDispose]() {}
}
const system = ordeal.externalSystem({ name: 'map', workloads: ['rw-kv'], open: () => () => new MapClient() });
const read = { f: 'read', key: 'x', value: null };
const workload: ordeal.Workload = {
  name: 'one-key',
  summary: 'one register',
  functions: ['read', 'write'],
  answers: 'register',
  operationsOf: 'rw-kv',
  model: modelByName('register'),
  checkers: ['linearizable'],
  main: () =>
    ordeal.generate<ordeal.Invocation>(index => (index % 2 === 0 ? { ...read, f: 'write', value: index } : read)),
  finalReads: () => [read],
};
const request: ordeal.RunRequest = { system, workload, checkers: [counts], timeLimit: '1s', seed: '1' };
const { verdict, judgement }: ordeal.FinishedRun = await ordeal.runAndJudge(await ordeal.planRun(request), {
  out: 'out',
});
assert.deepEqual([verdict.verdict, verdict.exit, judgement.availability.total.fail], ['pass', 0, 1]);

const operations = [{ atMs: 900, node: 'n1', f: 'write', key: 'x', value: 1 }];
const faults = [{ kind: 'partition', nodes: ['n2'], atMs: 100, forMs: 200 }] as const;
const history = await simulate({ seed: 1, nodes: 3, faults, operations, finalReads: [read] }, toyStore());
assert.ok([...history.operations].some(({ f, output }) => f === 'read' && output === 1));

// A custom cluster is given each command as a string.
type Commands = NonNullable<ordeal.Cluster['commands']>;
export const overSsh = (ssh: (node: string, line: string) => ReturnType<Commands['run']>): Commands => ({
  run: (node, command) => ssh(node, command.trim() === '' ? 'true' : command),
  mayDie() {},
});
