/** Compares `ordeal check` on generated histories: valid ones, corrupt ones, and ones with odd values in their fields. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { callCommand, observeInBoth, writeFiles } from '../version.mjs';
import { fileCorruptions, oddValues, variantsOf } from './corruptions.mjs';
import { formats } from './formats.mjs';
import { operationsOf, workloads } from './workloads.mjs';

const [native, ...foreign] = Object.keys(formats);

export async function compareHistories({ versions, folder, random, signatures }) {
  const { formatVersion } = await import(join(versions[0].root, 'build/base/format-version.js'));
  const recordsOf = (format, workload, operations = operationsOf(workloads[workload], random.fork(workload))) =>
    formats[format].records(operations, { ordeal: formatVersion, workload, model: workloads[workload].model ?? null });
  const context = { random, signatures, recordsOf };
  const cases = [wrongResults, corruptFiles, oddNativeFields, oddForeignFields].flatMap(each => [...each(context)]);
  const input = cases.map(({ name, format, text, flags = '' }, at) => {
    writeFiles(folder, { [`${at}-${format}`]: text });
    return { name: `${name}/${format} ${flags}`.trim(), file: join(folder, `${at}-${format}`), flags };
  });
  const results = await observeInBoth(versions, { module: import.meta.url, folder, input });
  for (const workload of Object.keys(workloads)) {
    const exits = Object.entries(results[0]).flatMap(([name, { exit }]) =>
      name.startsWith(`${workload}/`) ? exit : [],
    );
    assert(exits.includes(0) && exits.includes(1), `the histories of ${workload} must both pass and fail`);
  }
  return results;
}

/** A valid history is checked in every way, and each variant in one. */
function* wrongResults({ random: parent, recordsOf }) {
  for (const [workload, { flags = [], needs }] of Object.entries(workloads)) {
    const random = parent.fork(workload);
    const groups = [
      workload.includes('.') ? [] : [{ format: native }],
      foreign.map(format => ({ format, flags: needs })),
      flags.map(each => ({ format: random.pick(foreign), flags: each })),
    ].filter(group => group.length > 0);
    for (const [variant, operations] of variantsOf(operationsOf(workloads[workload], random), random))
      for (const way of variant === 'valid' ? groups.flat() : [random.pick(random.pick(groups))]) {
        const text = formats[way.format].text(recordsOf(way.format, workload, operations));
        yield { name: `${workload}/${variant}`, ...way, text };
      }
  }
}

function* corruptFiles({ recordsOf }) {
  for (const [format, { text }] of Object.entries(formats))
    for (const [name, corrupt] of Object.entries(fileCorruptions))
      yield { name: `file/${name}`, format, text: corrupt(text(recordsOf(format, 'lin-kv'))) };
}

/** Where a record has an object of each declared type. */
const declaredTypes = {
  HistoryHeader: record => 'ordeal' in record && record,
  InvokeEvent: record => record.type === 'invoke' && record,
  CompletionEvent: record => record.type === 'ok' && record,
  RoleEvent: record => record.type === 'role' && record,
  ReplicaEvent: record => record.type === 'replica' && record,
  FaultRecord: record => record.fault,
  LivenessRecord: record => record.probe,
};

function* oddNativeFields({ signatures, recordsOf }) {
  for (const [type, find] of Object.entries(declaredTypes))
    for (const field of Object.keys(signatures[`#${type}`].fields).map(name => name.replace('?', '')))
      for (const value of oddValues) {
        const records = recordsOf(native, 'lin-kv');
        find(records.findLast(find))[field] = value;
        yield {
          name: `field/${type}.${field}=${JSON.stringify(value)}`,
          format: native,
          text: formats[native].text(records),
        };
      }
}

const foreignFields =
  'process key time index node error errorCode servedBy status final? id version exception latency'.split(' ');

function* oddForeignFields({ random: parent, recordsOf }) {
  const random = parent.fork('fields');
  const operations = operationsOf(workloads['lin-kv'], random);
  const write = { f: 'write', key: 0, value: 99, call: 410, return: 420 };
  operations.splice(4, 0, { ...write, process: 7, type: 'fail' }, { ...write, process: 8, type: 'info' });
  for (const place of ['invoke', 'ok', 'fail', 'info', 'every'])
    for (const field of foreignFields)
      for (const value of oddValues) {
        const format = random.pick(['events.jsonl', 'jepsen.edn', ...(place === 'invoke' ? [] : ['rows.jsonl'])]);
        const records = recordsOf(format, 'lin-kv', operations);
        for (const record of records) if (['every', record.type, record.status].includes(place)) record[field] = value;
        yield { name: `field/${place}.${field}=${JSON.stringify(value)}`, format, text: formats[format].text(records) };
      }
}

export async function observe(version, cases) {
  const results = {};
  for (const flags of new Set(cases.map(each => each.flags))) {
    const batch = cases.filter(each => each.flags === flags);
    const words = ['check', '--json', ...flags.split(' ').filter(Boolean), ...batch.map(({ file }) => file)];
    const { stdout } = await callCommand(version, words);
    const lines = stdout
      .split('\n')
      .filter(Boolean)
      .map(line => JSON.parse(line));
    const byFile = new Map(lines.map(line => [line.file, resultOf(line)]));
    // Only an internal error leaves a history without its line.
    for (const { name, file } of batch) results[name] = byFile.get(file) ?? { exit: 70 };
  }
  return results;
}

const distinct = (list, field) =>
  [...new Set(list?.map(each => each[field]))].toSorted((a, b) => a.localeCompare(b)).join();

/** The part of a line of `check --json` that programs may rely on. */
export function resultOf({ exit, verdict, cause, error, history, diagnosis, results }) {
  const checkers = results.map(({ checker, validity, reason, anomalies }) => [
    checker,
    { validity, reason, kinds: distinct(anomalies, 'kind'), signatures: distinct(anomalies, 'signature') },
  ]);
  const findings = distinct(diagnosis?.findings, 'signature');
  return {
    exit,
    verdict,
    cause,
    error: error?.code,
    operations: history?.operations,
    findings,
    ...Object.fromEntries(checkers),
  };
}
