/** Compares the exported values, and what the exported functions return. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { variantsOf } from '../histories/corruptions.mjs';
import { formats } from '../histories/formats.mjs';
import { operationsOf, workloads } from '../histories/workloads.mjs';
import { importFrom, observeInBoth, writeFiles } from '../version.mjs';
import { outcomeOf } from './snapshot.mjs';

export async function compareValues({ versions, folder, random, signatures }) {
  const stored = join(versions[0].root, 'histories');
  const files = readdirSync(stored)
    .filter(name => name.endsWith('.jsonl'))
    .map(name => ({ name, file: join(stored, name) }));
  const lists = [];
  for (const [workload, description] of Object.entries(workloads)) {
    const own = random.fork(workload);
    const [valid, ...wrong] = variantsOf(operationsOf(description, own), own);
    for (const [variant, operations] of [valid, ...own.shuffle(wrong).slice(0, 3)]) {
      const format = own.pick(Object.keys(formats).slice(1));
      const name = `${workload}/${variant}/${format}`;
      writeFiles(folder, { [name]: formats[format].text(formats[format].records(operations)) });
      files.push({ name, file: join(folder, name) });
      lists.push({ name: `${workload}/${variant}`, events: formats['events.jsonl'].records(operations) });
    }
  }
  const results = await observeInBoth(versions, {
    module: import.meta.url,
    folder,
    input: { files, lists, episodeOptions: optionsOf(signatures['#EpisodeOptions']) },
  });
  const kindOf = name => name.split('/')[0];
  const working = new Set(
    Object.keys(results[0])
      .filter(name => results[0][name].exit === 0)
      .map(kindOf),
  );
  for (const name of Object.keys(results[0])) assert(working.has(kindOf(name)), `no call like ${name} succeeds`);
  return results;
}

/** Each optional field of a declared type with each of its literals, or with numbers of several magnitudes. */
function optionsOf({ fields }) {
  const valuesOf = type =>
    type === 'number' ? [0, 4, 2_000, 100_000] : /^("|true|false)/.test(type) ? [JSON.parse(type)] : [];
  return Object.entries(fields).flatMap(([field, { union = [] }]) =>
    union.flatMap(valuesOf).map(value => ({ [field.replace('?', '')]: value })),
  );
}

export async function observe(version, input) {
  const entries = await Promise.all(
    ['./check', './models', './fast-check', '.'].map(entry => importFrom(version, entry)),
  );
  const api = Object.assign({}, ...entries);
  const results = {};
  for (const calls of [catalogueCalls, historyCalls, simulationCalls, runCalls])
    for await (const [name, call, options] of calls(api, input)) results[name] = await outcomeOf(call, options);
  return results;
}

function* catalogueCalls(api) {
  for (const [name, value] of Object.entries(api)) yield [`export/${name}`, () => value];
  for (const kind of ['model', 'checker', 'workload'])
    for (const { name } of [...api[`${kind}s`], { name: 'missing' }])
      yield [`${kind}ByName/${name}`, () => api[`${kind}ByName`](name)];
  for (const { name: workload } of api.workloads)
    yield [`makePlan/${workload}`, () => api.makePlan({ bin: 'true', workload, seed: '1' })];
  for (const seed of [0, 1, '1', 'text']) {
    const random = api.Random.fromSeed(seed).fork('label', 1);
    yield [
      `Random/${JSON.stringify(seed)}`,
      () => [random.integer(0, 99), random.exponential(5), random.shuffle([1, 2, 3, 4])],
    ];
  }
}

function* historyCalls(api, { files, lists }) {
  for (const { name, file } of files) {
    yield [`readHistory/${name}`, () => api.readHistory(file)];
    yield [
      `judge/${name}`,
      async () => {
        const judgement = await api.judge({ file }, { mayBlock: true });
        return { ...judgement, concluded: api.conclude(judgement, null) };
      },
    ];
  }
  for (const { name, events } of lists)
    for (const model of api.models.filter(({ functions }) => events.every(({ f }) => functions.includes(f))))
      yield [`check/${model.name}/${name}`, () => api.check(events, model)];
}

async function* simulationCalls(api, { episodeOptions }) {
  const fc = await import('fast-check');
  const operation = fc.oneof(
    fc.constant({ f: 'read', key: 'x' }),
    fc.nat().map(value => ({ f: 'write', key: 'x', value })),
  );
  const sample = (options, numRuns) =>
    fc.sample(api.episodes({ operation, finalReads: [{ f: 'read', key: 'x' }], ...options }), { seed: 1, numRuns });
  for (const options of episodeOptions.filter(({ nodes = 0 }) => nodes < 100))
    yield [`episodes/${JSON.stringify(options)}`, () => sample(options, 5)];
  for (const [at, episode] of sample({}, 8).entries()) {
    yield [`episodes/${at}`, () => episode];
    yield [`simulate/${at}`, () => api.simulate(episode, at % 2 ? api.toyStore('lost-write') : api.toyStore())];
  }
}

async function* runCalls(api) {
  for (const isBroken of [false, true]) {
    const values = new Map();
    const client = {
      async invoke({ f, key, value }) {
        if (f === 'read') return { type: 'ok', value: values.get(key) ?? null };
        // The self-test writes greater keys.
        values.set(key, isBroken && key < 1000 ? -1 : value);
        return { type: 'ok' };
      },
      async [Symbol.asyncDispose]() {},
    };
    const name = isBroken ? 'broken' : 'correct';
    const system = api.externalSystem({ name, workloads: ['rw-kv'], open: () => () => client });
    const run = await api.runAndJudge(
      await api.planRun({ system, timeLimit: '1s', timeout: '20s', liveness: 'waived', seed: '1' }),
    );
    yield [`runAndJudge/${name}/verdict`, () => [run.verdict.verdict, run.verdict.exit, run.verdict.cause]];
    yield [`runAndJudge/${name}`, () => run, { onlyTypes: true }];
    yield [`readRun/${name}`, () => api.readRun(run.directory), { onlyTypes: true }];
    yield [`runReport/${name}`, () => api.runReport(api.readRun(run.directory), 'plan.json'), { onlyTypes: true }];
  }
}
