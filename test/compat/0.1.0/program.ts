/** A program for the API of 0.1.0. It compiles and passes with that release, so it must never be adapted. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import * as ordeal from 'ordeal';
import { check } from 'ordeal/check';
import { modelByName } from 'ordeal/models';

const clock: ordeal.Clock = ordeal.systemClock();
const header: ordeal.HistoryHeader = {
  ordeal: 1,
  system: 'map',
  workload: 'lin-kv',
  model: 'cas-register',
  seed: '1',
  nodes: ['n1'],
  startedAt: '2026-01-01T00:00:00.000Z',
};

// A model without `partition` sees all keys as one object.
const ticket: ordeal.Model<number, null, number> = {
  name: 'ticket',
  summary: 'numbers in order',
  functions: ['draw'],
  initial: 0,
  step: (last, { output }) => (output === last + 1 ? [last + 1] : []),
  stateKey: last => last,
  isRead: () => false,
  describe: { operation: ({ output }) => `draw ${output}`, state: String },
};
const draws = (...values: number[]): ordeal.SimpleEvent[] =>
  values.flatMap((value, key) => [
    { process: 0, type: 'invoke', f: 'draw', key },
    { process: 0, type: 'ok', value },
  ]);
const byParity: typeof ticket = { ...ticket, partition: ({ key }) => Number(key) % 2 };
assert.deepEqual(
  [draws(1, 2), draws(1, 1)].map(events => check(events, ticket).validity),
  ['valid', 'invalid'],
);
assert.deepEqual(
  [draws(1, 1, 2), draws(1, 1, 1)].map(events => check(events, byParity).validity),
  ['valid', 'invalid'],
);

// Record a store that forgets everything.
const recorder = ordeal.Recorder.create({ path: 'own.jsonl', header, clock });
const fault: ordeal.FaultRecord = { id: 1, kind: 'pause', targets: ['n1'], description: 'n1' };
const events: ordeal.HistoryEvent[] = [recorder.fault('begin', fault)];
const interpreted = await ordeal.interpret({
  generator: ordeal.sequence([
    { f: 'write', key: 'x', value: 1 },
    { f: 'read', key: 'x', value: null },
  ]),
  threads: 1,
  nodes: ['n1'],
  recorder,
  clock,
  operationTimeoutMs: 10_000,
  closeTimeoutMs: 10,
  onEvent: event => events.push(event),
  connect: async () => ({
    invoke: async ({ f }) => (f === 'read' ? { type: 'ok', value: null } : { type: 'ok' }),
    async [Symbol.asyncDispose]() {},
  }),
});
assert.deepEqual([interpreted.operations, interpreted.aborted], [2, false]);
events.push(recorder.fault('end', { ...fault, bit: true, evidence: 'it stopped' }));
recorder.close();
const history = ordeal.readHistory('own.jsonl');
assert.deepEqual(
  [history, ordeal.historyFromEvents(header, events)].map(({ faults }) => faults[0]?.fault.bit),
  [true, true],
);
assert.equal(modelByName('register').isRead?.(history.operations.get(1)), true);
assert.match([...ordeal.ednLines(history, { keys: 'members' })].join(''), /:key "x"/);
assert.equal(ordeal.formats.find(({ name }) => name === 'porcupine')?.reader, 'edn');

// Check it, and report it.
const judgement = await ordeal.judge({
  file: 'own.jsonl',
  checkers: ['linearizable'],
  expectation: { plannedFaults: 1 },
});
const { planned, ended, bitten, unbitten } = judgement.coverage.faults;
assert.deepEqual([planned, ended, bitten, unbitten, judgement.availability.byNode['n1']?.ok], [1, 1, 1, [], 2]);
const verdict = ordeal.conclude(judgement, null);
assert.equal(verdict.exit, ordeal.exitCode.fail);
const unfinished = await ordeal.judge({ file: 'own.jsonl', checkers: [], expectation: { finalReads: true } });
assert.equal(unfinished.coverage.vacuousReasons.length, 1);
assert.ok(ordeal.checkers.some(({ name }) => name === 'set'));
const results = [ordeal.checkerByName('linearizable', { model: 'register' }).check(history, ordeal.defaultBudget)];
const judged = { results, truncated: null, operations: [...history.operations], faults: history.faults };
const bare = { verdict: 'fail', exit: 1, reasons: ['by hand'] } as const;
for (const each of [
  { judgement, verdict },
  { judgement: judged, verdict: bare },
]) {
  const text = ordeal.textReport({ title: 'own', closing: ['the end'], colour: false, ...each });
  for (const part of [/FAIL/, /#1/, /the end/]) assert.match(text, part);
  assert.doesNotMatch(text, /undefined/);
}
const report: ordeal.Report = ordeal.historyReport({
  title: 'own',
  history,
  results,
  verdict: bare,
  reproduce: 'none',
});
assert.deepEqual([report.data.faults[0]?.bit, report.data.leftOut.logLines], [true, 0]);
ordeal.writePage('own.html', report);
assert.match(readFileSync('own.html', 'utf8'), /<title>fail/);

// Run a system that names its leader.
const plan: ordeal.Plan = {
  ...ordeal.makePlan({
    bin: 'node store.mjs',
    workload: 'echo',
    nodes: 3,
    nemesis: ['none'],
    timeLimit: '1s',
    rate: 20,
  }),
  schedule: [1, 2].map(id => ({
    id,
    beginMs: id * 200,
    endMs: 800,
    kind: 'pause',
    target: 'primaries',
    parameters: {},
  })),
};
assert.ok(ordeal.systemFor(plan.system).workloads.includes('echo'));
assert.equal(ordeal.workloadByName('lin-kv').model, 'cas-register');
assert.ok(ordeal.workloads.includes(ordeal.workloadByName('echo')));
const nodes = ordeal.maelstromSystem({
  name: 'own',
  summary: 'a store',
  command: [process.execPath, 'store.mjs'],
  probes: 'never',
  topology: 'line',
  readyDeadlineMs: 20_000,
});
let asked = 0;
const system: ordeal.System = {
  ...nodes,
  open: async options => ({
    ...(await nodes.open(options)),
    connect: async () => ({ invoke: async ({ value }) => ({ type: 'ok', value }), async [Symbol.asyncDispose]() {} }),
    async primaries(all) {
      asked++;
      return all.slice(-1).map(({ name }) => name);
    },
  }),
};
const directory = ordeal.createRunDirectory('out', plan);
const options: ordeal.RunOptions = { plan, system, directory, clock, signal: new AbortController().signal };
const facts: ordeal.RunFacts = await ordeal.run(options);
const whole = await ordeal.judge({ file: directory.history });
assert.ok(asked > 0);
assert.deepEqual(whole.faults[0]?.fault.targets, plan.nodes.slice(-1));
assert.match(facts.skipped.join(), /^#2 pause primaries: /);
const passed = ordeal.conclude(whole, facts);
assert.equal(passed.verdict, 'pass');
assert.equal(ordeal.conclude({ ...whole, results: [...whole.results, ...results] }, facts).verdict, 'fail');

// The API had no function that writes a verdict.
writeFileSync(directory.verdict, JSON.stringify({ ...passed, facts, results: whole.results }));
const page = ordeal.runReport(ordeal.readRun(directory), 'plan.json');
assert.deepEqual([page.data.verdict.verdict, page.data.run?.facts?.skipped], ['pass', facts.skipped]);
ordeal.writePage(directory.report, page);
