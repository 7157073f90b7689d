/**
 * The inputs before they are damaged: short histories of the workloads and of every model, and the configurations of this repository.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { eventsOf, historyOf } from '../linearizable/histories.mjs';

/** `f key argument answer`, with values in JSON. The final reads follow the dash. */
const workloads = {
  'lin-kv':
    'write 1 1 null; read 1 null 1; cas 1 [1,2] null; write 2 1 null; read 1 null 2; -; read 1 null 2; read 2 null 1',
  'g-set':
    'add null 1 null; add null 2 null; read null null [1]; add null 3 null; -; read null null [1,2,3]; read null null [1,2,3]',
  'pn-counter': 'add null 3 null; add null -1 null; read null null 2; -; read null null 2; read null null 2',
  'cas-counter':
    'increment null null 1; increment null null 2; read null null 2; -; read null null 2; read null null 2',
  'lww-map': 'put "a" 1 null; get "a" null 1; remove "a" null null; put "a" 2 null; -; get "a" null 2; get "a" null 2',
  queue:
    'enqueue null 1 null; enqueue null 2 null; dequeue null null 1; -; dequeue null null 2; dequeue null null null',
  lock: 'acquire 1 null 1; acquire 2 null 1; release 1 null null; release 2 null null; acquire 1 null 3',
  bank: 'transfer null [0,1,5] null; read null null [-5,5]; -; read null null [-5,5]; read null null [-5,5]',
  saga: 'start null 1 null; start null 2 null; -; read null null [-2,1,2]; read null null [-2,1]',
  'unique-ids': 'generate null null 1; generate null null "a"; generate null null [1,2]',
  kafka: [
    'send "a" 1 0; send "a" 2 1; poll null {"a":0} {"a":[[0,1],[1,2]]}; commit_offsets null {"a":1} null',
    'list_committed_offsets null ["a"] {"a":1}; -; poll null {"a":0} {"a":[[0,1],[1,2]]}',
  ].join('; '),
  'txn-list-append': [
    'txn null [["append",1,1],["r",2,null]] [["append",1,1],["r",2,[]]]',
    'txn null [["r",1,null],["append",2,1]] [["r",1,[]],["append",2,1]]; -; txn null [["r",1,null]] [["r",1,[1]]]',
  ].join('; '),
};

export function runHistories(known) {
  return Object.entries(workloads).map(([name, operations]) => {
    const workload = known.find(each => each.name === name || `txn-${each.name}` === name);
    const header = { ordeal: 1, system: 's', workload: workload.name, model: workload.model?.name ?? null, seed: '1' };
    const events = runEvents(operations).map((event, index) => ({ index, time: index * 1e6, ...event }));
    return jsonLines([{ ...header, nodes: ['n1', 'n2'], startedAt: '2026-01-01T00:00:00.000Z' }, ...events]);
  });
}

/** Two clients take turns, and their operations overlap. */
function runEvents(operations) {
  const fault = { id: 1, kind: 'kill', targets: ['n1'], description: 'kill n1' };
  const [main, final = ''] = operations.split('; -; ');
  const eventsIn = text =>
    (text ? text.split('; ') : []).flatMap((operation, at) => {
      const [f, ...values] = operation.split(' ');
      const [key, input, output] = values.map(value => JSON.parse(value));
      const process = at % 2;
      return [
        { process, type: 'invoke', f, key, value: input, node: `n${process + 1}` },
        { process, type: 'ok', value: output },
      ];
    });
  const [call, answer, nextCall, ...rest] = eventsIn(main);
  return [
    { type: 'phase', name: 'main' },
    { type: 'role', node: 'n1', leads: true, term: 1 },
    ...[call, nextCall, answer],
    { type: 'fault', phase: 'begin', fault },
    ...rest,
    { type: 'phase', name: 'heal' },
    { type: 'fault', phase: 'end', fault: { ...fault, tookEffect: true, evidence: 'pid 7' } },
    { type: 'phase', name: 'final-reads' },
    ...eventsIn(final),
  ];
}

/** A random history of the model, as another tool would write it. */
export function foreignHistory(model, number, format) {
  const { operations } = historyOf(model, { seed: 'inputs', number, most: 9 });
  const calls = new Map();
  const events = eventsOf(operations).map(({ process, type, f, key, value = null }) => {
    if (type === 'invoke') calls.set(process, { f, key });
    return { process, type, ...calls.get(process), value };
  });
  if (format === 'jsonl') return jsonLines(events);
  const edn = value => JSON.stringify(value).replaceAll('null', 'nil').replaceAll(/[,:]/g, ' ');
  const lines = events.map(({ process, type, f, key, value }) =>
    format === 'edn'
      ? `{:process ${process}, :type :${type}, :f :${f}, :key ${edn(key)}, :value ${edn(value)}}\n`
      : `INFO  jepsen.util - ${process}\t:${type}\t:${f}\t${edn(value)}\n`,
  );
  return lines.join('');
}

/** The texts of the files whose names match, without their comments. */
export function filesIn(folders, pattern) {
  return folders.flatMap(folder => {
    const path = fileURLToPath(new URL(`../../../${folder}`, import.meta.url));
    const names = readdirSync(path, { recursive: true }).filter(name => pattern.test(name));
    return names.toSorted().map(name => readFileSync(join(path, name), 'utf8').replaceAll(/^\s*#.*\n/gm, ''));
  });
}

function jsonLines(objects) {
  return objects.map(object => `${JSON.stringify(object)}\n`).join('');
}
