/** Programs and scripts for each release work with the built package. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { fieldsOf, missing, node, ordeal, reported } from './commands.ts';
import { namesOf } from './names.mjs';
import { programsOf, readJson, recorded, releases, releasesWith, repository, workspace } from './releases.ts';

test('no command, flag, catalogue entry or schema key is gone', () => {
  const now: Record<string, string[]> = namesOf(repository);
  // The choices of --consistency have moved from the help to a list.
  now['ordeal run']?.push(...(now['list consistencies'] ?? []));
  const frozen = releases.flatMap(release => Object.entries<string[]>(readJson(recorded(release, 'names.json'))));
  expect(frozen.flatMap(([group, names]) => missing(names, now[group]).map(name => `${group}: ${name}`))).toEqual([]);
});

test(
  'the programs of every release compile and pass',
  () => {
    const folders = releases.map(release => {
      const cwd = workspace(release);
      mkdirSync(join(cwd, 'node_modules'));
      symlinkSync(repository, join(cwd, 'node_modules/ordeal'));
      symlinkSync(join(repository, 'node_modules/@types'), join(cwd, 'node_modules/@types'));
      symlinkSync(join(repository, 'node_modules/fast-check'), join(cwd, 'node_modules/fast-check'));
      const names = programsOf(release).map(file => basename(file, '.ts'));
      for (const name of names) cpSync(recorded(release, `../${name}.ts`), join(cwd, `${name}.mts`));
      return { cwd, names };
    });
    const sources = folders.flatMap(({ cwd, names }) => names.map(name => join(cwd, `${name}.mts`)));
    const flags = '--strict --skipLibCheck --module nodenext --target es2023 --lib esnext --types node';
    node(folders[0].cwd, 0, join(repository, 'node_modules/typescript/bin/tsc'), ...flags.split(' '), ...sources);
    for (const { cwd, names } of folders) for (const name of names) node(cwd, 0, `${name}.mjs`);
  },
  60_000 * releases.length,
);

test('the configurations and conversion flags of 0.1.0 work', () => {
  const cwd = workspace('0.1.0');
  for (const file of ['http.yaml', 'command.yaml']) ordeal(cwd, 0, `run ${file} --dry-run`);
  ordeal(cwd, 0, 'convert runs/lost-register/history.jsonl --to edn --keys members --out members.edn');
  expect(readFileSync(join(cwd, 'members.edn'), 'utf8')).toContain(':f :write, :key ');
  ordeal(cwd, 1, 'check members.edn --format porcupine');
});

test('a fault and a workload in the form of 0.1.0 run, also from the saved plan', () => {
  const cwd = workspace('0.1.0');
  cpSync(recorded('0.1.0', '../objects.mjs'), join(cwd, 'objects.mjs'));
  writeFileSync(
    join(cwd, 'nudge.yaml'),
    'hypothesis: Harmless.\nsteps: [wait: 300ms, {fault: nudge, target: one, for: 600ms}, wait: 9s]',
  );
  const configuration = {
    bin: 'node store.mjs',
    nodes: 1,
    workload: 'objects.mjs',
    fault: 'objects.mjs',
    nemesis: 'nudge.yaml',
  };
  writeFileSync(join(cwd, 'own.yaml'), JSON.stringify(configuration));
  for (const line of ['run own.yaml --time-limit 1s', 'run --plan .ordeal/latest/plan.json']) {
    ordeal(cwd, 0, line);
    expect(readFileSync(join(cwd, '.ordeal/latest/history.jsonl'), 'utf8')).toContain(
      '"tookEffect":true,"evidence":"nudged"',
    );
  }
});

test.each(releasesWith('check-result.json'))('the JSON result of a check has all the fields of %s', release => {
  const cwd = workspace(release);
  const now = JSON.parse(ordeal(cwd, 1, 'check runs/lost-register/history.jsonl --json'));
  expect(missing(fieldsOf(readJson(cwd, 'check-result.json')), fieldsOf(now))).toEqual([]);
});

// Every release was recorded with the same quarantine file, so the oldest plan and the newest stand for those between them.
test.each(['1.0.0', '4e9cb8c3'])('the quarantine of %s works', release => {
  ordeal(workspace(release), 0, 'run --plan runs/lost-element/plan.json --quarantine known.yaml');
});

test.each(releasesWith('bugs'))('the bug file and the history of nights of %s work', release => {
  const cwd = workspace(release);
  const before = readJson(cwd, 'night-result.json').overview;
  const line = 'run lossy.yaml --episodes 1 --known-bugs bugs --nights nights.json --json';
  const { overview } = JSON.parse(ordeal(cwd, 0, line));
  expect(overview.bugs).toMatchObject([{ name: 'lossy', status: 'known', owner: 'storage' }]);
  expect(readJson(cwd, 'nights.json').jobs).toEqual(
    expect.arrayContaining(readJson(recorded(release, 'nights.json')).jobs),
  );
  expect(missing(fieldsOf(before), fieldsOf(overview))).toEqual([]);
});

test(
  'the shards of each release pass together, and a missing one can be run again',
  async () => {
    // All releases ran the same configuration, so one new shard completes the job of each.
    const today = workspace('0.1.0');
    ordeal(today, 0, 'run healthy.yaml --episodes 2 --shard 2/2 --out shards/2');
    for (const release of releasesWith('shards')) {
      const cwd = workspace(release);
      await reported(cwd, 0, 'shards --exit-code');
      rmSync(join(cwd, 'shards/2'), { recursive: true });
      await reported(cwd, 2, 'shards --exit-code');
      cpSync(join(today, 'shards/2'), join(cwd, 'shards/2'), { recursive: true, verbatimSymlinks: true });
      await reported(cwd, 0, 'shards --exit-code');
    }
  },
  60_000 * releases.length,
);

test('a copied workload with its own generator sends only its own operations, as with c8d936d1', () => {
  const cwd = workspace('c8d936d1');
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(repository, join(cwd, 'node_modules/ordeal'));
  cpSync(recorded('c8d936d1', '../copied-workload.mjs'), join(cwd, 'parts.mjs'));
  ordeal(cwd, 0, 'run parts.mjs -w parts.mjs --time-limit 1s');
  expect(readFileSync(join(cwd, '.ordeal/latest/history.jsonl'), 'utf8')).not.toContain('"f":"cas"');
});

test('the history of a custom workload is not checked as the built-in one of its name, whichever release stored it', () => {
  const cwd = workspace('9db56c88');
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(repository, join(cwd, 'node_modules/ordeal'));
  cpSync(recorded('9db56c88', '../sequence.mjs'), join(cwd, 'sequence.mjs'));
  ordeal(cwd, 0, 'run toy --nodes 1 --workload ./sequence.mjs --fault none --time-limit 1s');
  const lines = readFileSync(join(cwd, '.ordeal/latest/history.jsonl'), 'utf8').trim().split('\n');
  const { isCustomWorkload, convergeWithinMs: _newer, ...header } = JSON.parse(lines[0]);
  expect({ isCustomWorkload, ...header }).toMatchObject({ isCustomWorkload: true, operationsOf: 'lin-kv' });
  writeFileSync(
    join(cwd, 'old.jsonl'),
    lines
      .with(0, JSON.stringify({ ...header, ordeal: 4 }))
      .slice(0, -1)
      .join('\n') + '\n',
  );
  ordeal(cwd, 0, 'convert old.jsonl --to edn --out converted.edn');
  for (const file of ['.ordeal/latest/history.jsonl', 'old.jsonl', 'converted.edn']) {
    const { stdout } = spawnSync(
      process.execPath,
      [join(repository, 'dist/ordeal.js'), 'check', file, '--model', 'cas-register', '--json'],
      { cwd, encoding: 'utf8' },
    );
    expect(JSON.parse(stdout).results.at(-1)).toMatchObject({ checker: 'linearizable', validity: 'valid' });
  }
});

test('accept finds the failure of a single run whose link was lost in a copy', () => {
  const cwd = workspace('ebeffef3');
  ordeal(cwd, 1, 'run lossy.yaml --out copy');
  rmSync(join(cwd, 'copy/latest'));
  ordeal(cwd, 0, 'accept copy --runs 1 --name lossy');
  expect(readFileSync(join(cwd, 'ordeal-bugs/lossy.yaml'), 'utf8')).toContain('lost-write');
});

test.each(releasesWith('unsettled'))('a finding that %s handed on is replayed without its run', release => {
  const line = 'audit healthy.yaml -w g-set --fault none --episodes 1 --baseline unsettled --json';
  const [{ baseline }] = JSON.parse(ordeal(workspace(release), 0, line)).audits;
  expect(baseline.findings).toMatchObject([{ signature: 'lost-write:g-set', state: 'not reproduced' }]);
});
