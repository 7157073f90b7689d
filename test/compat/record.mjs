/**
 * Freezes a release: `node test/compat/record.mjs BUILT_CHECKOUT [NAME]` writes `NAME/recorded/` by running that release on
 * `inputs/`. The name defaults to the version. Run it once for each release, and never edit its output.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { storesOf } from './containers.mjs';
import { namesOf, readJson } from './names.mjs';
import { signaturesOf } from './signatures.mjs';

const root = resolve(process.argv[2]);
const { version, bin } = readJson(root, 'package.json');
const target = join(import.meta.dirname, process.argv[3] ?? version, 'recorded');
const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'ordeal-record-')));
cpSync(join(import.meta.dirname, 'inputs'), cwd, { recursive: true });
rmSync(target, { recursive: true, force: true });

function ordeal(exit, line, ...more) {
  // Without a Docker Engine, a run ends after it has written its plan.
  const env = { ...process.env, DOCKER_HOST: `unix://${cwd}/none.sock` };
  const words = [join(root, bin.ordeal), ...line.split(' '), ...more];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, env, encoding: 'utf8' });
  assert.equal(status, exit, `${line}\n${stderr}${stdout}`);
  return stdout;
}

/** Plans understand `{cwd}`. */
function save(name, text) {
  mkdirSync(dirname(join(target, name)), { recursive: true });
  writeFileSync(join(target, name), text.replaceAll(cwd, '{cwd}'));
}

function saveTable(name, table) {
  const lines = Object.entries(table).map(entry => entry.map(part => JSON.stringify(part)).join(':'));
  save(name, `{\n${lines.join(',\n')}\n}\n`);
}

function run(name, exit, flags, store) {
  const common = '--nodes 1 --concurrency 2 --rate 10 --time-limit 2s --converge-within 1s --seed 1';
  const output = ordeal(exit, `run ${common} ${flags} --bin`, store);
  const filter = path => !path.endsWith('report.html');
  cpSync(realpathSync(join(cwd, '.ordeal/latest')), join(target, 'runs', name), { recursive: true, filter });
  return output;
}

/** A whole output directory, without the pages that `ordeal report` makes from it. */
function saveOutput(name) {
  const filter = path => !/(\.html|\/latest)$/.test(path);
  cpSync(join(cwd, name), join(target, name), { recursive: true, filter });
}

const names = namesOf(root);
saveTable('names.json', names);
saveTable('signatures.json', signaturesOf(root));
saveTable('stores.json', await storesOf(root, names['list systems']));
run('passing', 0, '-w g-set -n pause.yaml --timeout 300ms', 'node store.mjs');
run('lost-element', 1, '-w g-set -n none', 'node store.mjs lossy');
run('lost-register', 1, '-w lin-kv -n pause.yaml', 'node store.mjs lossy');
save('lost-register.edn', ordeal(0, 'convert .ordeal/latest/history.jsonl --to edn'));
if (names['ordeal run'].includes('--json')) {
  save('check-result.json', ordeal(1, 'check .ordeal/latest/history.jsonl --json'));
  run('quarantined', 0, '-w g-set -n none --quarantine known.yaml', 'node store.mjs lossy');
  save(
    'run-result.json',
    run('lost-element', 1, '-w g-set -n none --regressions regressions --json', 'node store.mjs lossy'),
  );
  cpSync(join(cwd, 'regressions'), join(target, 'regressions'), { recursive: true });
}
if ('ordeal audit' in names) {
  save('audit-result.json', ordeal(1, 'audit lossy.yaml -w g-set --episodes 1 --bail --out audit --json'));
  saveOutput('audit');
  for (const shard of [1, 2]) ordeal(0, `run healthy.yaml --episodes 2 --shard ${shard}/2 --out shards/${shard}`);
  saveOutput('shards');
}
for (const system of ['http.yaml', 'command.yaml', 'etcd', 'redis', 'redis-sentinel', 'zookeeper']) {
  ordeal(69, `run ${system} --seed 1 --time-limit 8s --out ${system}.out`);
  save(`plans/${system.replace('.yaml', '')}.json`, readFileSync(join(cwd, `${system}.out/latest/plan.json`), 'utf8'));
}
rmSync(cwd, { recursive: true });
