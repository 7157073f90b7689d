/**
 * CPU time of `ordeal check` on replicated data types, beside `lin-kv` on a file of as many bytes. Needs bash and GNU time.
 *
 *     npm run build && node bench/checker/replicated.mjs [--no-growth] [NAME...]
 *
 * Ten busy clients use five replicas, and 1 % of the operations time out. A wrong verdict ends the benchmark.
 */
import assert from 'node:assert/strict';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Replica, subjects, writeOf } from '../../test/checker/replicated/replica.mjs';
import { alternating, count, machine, once, ordeal, table } from './measure.mjs';
import { randomFrom } from './random.mjs';
import { temporaryDirectory } from './temporary.mjs';

const directory = temporaryDirectory();
const size = 100_000;
/** `hot`: one object whose few values are written again and again, which leaves the most choices. */
const cases = {
  set: { checker: 'replicated-set' },
  'add-wins': { checker: 'add-wins-set' },
  map: { checker: 'replicated-map' },
  siblings: { checker: 'siblings' },
  list: { checker: 'replicated-list' },
  'hot-set': { checker: 'replicated-set', isHot: true },
  'hot-add-wins': { checker: 'add-wins-set', isHot: true },
};
const names = process.argv.slice(2).filter(name => name !== '--no-growth');
console.log(machine());
const rows = (names.length > 0 ? names : Object.keys(cases)).map(measure);
console.log(table(['History', 'MB', 'ms', '`lin-kv`, ms', 'Ratio', 'Growth at 10×'], rows));

function measure(name) {
  const file = write('replicated', size, replicas(cases[name]));
  const bytes = statSync(file).size;
  const peer = write(
    'lin-kv',
    Math.round((size * bytes) / statSync(write('lin-kv', size, registers())).size),
    registers(),
  );
  const command = [...ordeal, 'check', file, '--checker', cases[name].checker, '--budget', '10m'];
  const runs = alternating([command, [...ordeal, 'check', peer, '--model', 'cas-register']], { rounds: 3, limit: 60 });
  if (!process.argv.includes('--no-growth')) {
    write('replicated', 10 * size, replicas(cases[name]));
    runs.push(once(command, 300));
  }
  for (const { status, stdout, stderr } of runs) assert.equal(status, 0, `${name}: ${stdout}${stderr}`);
  const [own, other, large] = runs.map(({ seconds }) => 1000 * seconds);
  return [
    name,
    count(bytes / 1e6),
    count(own),
    count(other),
    (own / other).toFixed(1),
    large ? (large / own).toFixed(1) : '',
  ];
}

function write(name, operations, store) {
  const random = randomFrom(name);
  const clients = Array.from({ length: 10 }, (_, process) => ({ process, request: null }));
  const lines = [];
  const record = (process, type, fields) =>
    lines.push(JSON.stringify({ process, node: `n${1 + (process % 5)}`, type, ...fields }));
  for (let index = 0; index < operations || clients.some(({ request }) => request); ) {
    const client = clients[random.below(clients.length)];
    const { process, request } = client;
    if (request) {
      const value = store.execute(process % 5, request, random);
      const isLost = random.unit() < 0.01;
      record(process, isLost ? 'info' : 'ok', isLost ? request : { ...request, value });
      Object.assign(client, { request: null, process: isLost ? process + clients.length : process });
    } else if (index < operations) record(process, 'invoke', (client.request = store.request(index++, random)));
  }
  for (const { key, value } of store.finalStates()) {
    for (const { process } of clients.slice(0, 5)) {
      record(process, 'invoke', { f: 'read', key, value: null, 'final?': true });
      record(process, 'ok', { f: 'read', key, value, 'final?': true });
    }
  }
  const file = join(directory, `${name}.jsonl`);
  writeFileSync(file, `${lines.join('\n')}\n`);
  return file;
}

function replicas({ checker, isHot }) {
  const { type } = subjects[checker];
  const all = Array.from({ length: 5 }, (_, number) => new Replica(number, { type, wins: 'add' }));
  const sent = all.map(() => all.map(() => 0));
  const sync = (from, to) => {
    while (sent[from][to] < all[from].log.length) all[to].apply(all[from].log[sent[from][to]++]);
  };
  const keys = new Set();
  return {
    request(index, random) {
      const [key, age] = isHot ? [0, 0] : [Math.floor(index / 200), index % 200];
      keys.add(key);
      if (random.unit() < 0.4) return { f: 'read', key, value: null };
      const element = Math.floor(age / 8) + random.below(5);
      if (random.unit() < 0.4)
        return { f: 'remove', key, value: { set: element, list: age - random.below(30) }[type] ?? null };
      return { f: writeOf[type], key, value: { set: element, list: [random.below(10), age] }[type] ?? age };
    },
    execute(node, { f, key, value }, random) {
      sync(random.below(5), random.below(5));
      if (f === 'read') return all[node].read(key);
      all[node].change(f === 'remove' ? f : 'write', key, value);
      return value;
    },
    finalStates() {
      for (const from of all.keys()) sync(from, 0);
      return Array.from(keys, key => ({ key, value: all[0].read(key) }));
    },
  };
}

function registers() {
  const values = new Map();
  return {
    request(index, random) {
      const [f, key, age] = [['read', 'write', 'cas'][random.below(3)], Math.floor(index / 200), index % 200];
      return { f, key, value: { read: null, write: age, cas: [values.get(key) ?? 0, age] }[f] };
    },
    execute(_node, { f, key, value }) {
      if (f === 'read') return values.get(key) ?? null;
      if (f === 'cas' && values.get(key) !== value[0]) return false;
      values.set(key, f === 'cas' ? value[1] : value);
      return value;
    },
    finalStates: () => [],
  };
}
