import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { makePlan } from '../../src/config/plan/plan.ts';
import { planSchema } from '../../src/config/plan/schema.ts';
import { override, type RunRequest } from '../../src/config/request.ts';
import { loadRunFile, parseRunFile } from '../../src/config/run-file.ts';
import { parseSettings } from '../../src/config/settings.ts';
import type { DockerDescription } from '../../src/system/docker/description.ts';
import { complaint } from './complaint.ts';

const directory = mkdtempSync(join(tmpdir(), 'ordeal-run-file-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const environment = {};
const read = (text: string) => parseRunFile(text, 'mine.yaml', { environment });
const refusal = (text: string) => complaint(() => read(text));

/** A built-in system in Docker with two settings. */
const stores: readonly DockerDescription[] = [
  {
    name: 'store',
    summary: '',
    settings: z.object({
      reads: z.enum(['local', 'leader']).default('leader').describe('who answers'),
      image: z.string().min(1).default('store:1').describe('the image'),
    }),
    defaults: (_, workload) => ({
      workload: 'lin-kv',
      nemesis: [workload === 'g-set' ? 'kill-one' : 'partition-one'],
      nodes: 3,
      operationTimeoutMs: 2500,
    }),
    workloads: () => ['lin-kv', 'g-set'],
    ports: [7000],
    pod: () => ({ image: { name: 'store:1' } }),
    ready: async () => null,
    connect: () => Promise.reject(new Error('not here')),
  },
];

describe('a run configuration', () => {
  test('says the same as the flags, and where it says it', () => {
    const { request, cases } = read(`system: store
settings: {reads: local}
workload: lin-kv
nemesis: partition-one
nodes: 3
time-limit: 20s
rate: 50
concurrency: 2n
timeout: 2s
latency: constant:0ms
converge-within: 5s
thresholds: [recovery < 10s, ok_rate > 0.9]
seed: 7
network: overlay
consistency: sequential
`);
    const { places, ...rest } = request;
    expect(cases).toBeNull();
    expect(rest).toEqual({
      system: 'store',
      settings: { reads: 'local' },
      workload: 'lin-kv',
      nemesis: ['partition-one'],
      nodes: 3,
      timeLimit: '20s',
      rate: 50,
      concurrency: '2n',
      timeout: '2s',
      latency: 'constant:0ms',
      convergeWithin: '5s',
      thresholds: ['recovery < 10s', 'ok_rate > 0.9'],
      seed: '7',
      network: 'overlay',
      consistency: 'sequential',
    });
    expect(places?.['settings.reads']).toEqual({ file: 'mine.yaml', line: 2, column: 12, key: 'settings.reads' });
    expect(places?.['timeLimit']).toEqual({ file: 'mine.yaml', line: 6, column: 13, key: 'time-limit' });
  });

  test('a threshold is part of the plan, and brings the checker that measures it', () => {
    const { thresholds, checkers } = makePlan(read('thresholds: stale_reads_p99 < 1s\n').request);
    expect({ thresholds, checkers }).toEqual({ thresholds: ['stale_reads_p99 < 1s'], checkers: ['stale-reads'] });
    expect(() => makePlan(read('workload: lin-kv\nthresholds: [recovery < 1s, lateness < 1s]\n').request)).toThrow(
      'there is no metric "lateness"',
    );
  });

  test.each(['03517264', '123e4567', '123456e1', '12345678'])('the seed %s is taken as it is written', seed => {
    expect(read(`seed: ${seed}\nnodes: 010`).request).toMatchObject({ seed, nodes: 10 });
  });

  test('a plan of it holds every choice, and every setting', () => {
    const request = read(
      'system: store\nworkload: g-set\nnetwork: overlay\nseed: 1\nsettings: {image: "store:2"}\n',
    ).request;
    const plan = makePlan(request, stores);
    expect({ ...plan, schedule: plan.schedule.length > 0 }).toEqual({
      version: 2,
      seed: '1',
      system: { name: 'store', bugs: [], settings: { reads: 'leader', image: 'store:2' }, chosen: ['image'] },
      nodes: ['n1', 'n2', 'n3'],
      workload: 'g-set',
      nemesis: ['kill-one'],
      schedule: true,
      latency: { distribution: 'exponential', meanMs: 2 },
      network: 'overlay',
      concurrency: 6,
      rate: 100,
      timeLimitMs: 15_000,
      operationTimeoutMs: 2500,
      convergenceDeadlineMs: 10_000,
    });
    expect(planSchema.parse(JSON.parse(JSON.stringify(plan)))).toEqual(plan);
  });

  test('the general defaults are for systems that have none', () => {
    const plan = makePlan({ system: 'toy', seed: '1' }, stores);
    expect([plan.nodes.length, plan.operationTimeoutMs, 'network' in plan]).toEqual([5, 1000, false]);
    expect(makePlan({ system: 'store', nodes: 4, timeout: '3s' }, stores)).toMatchObject({
      nodes: ['n1', 'n2', 'n3', 'n4'],
      operationTimeoutMs: 3000,
    });
  });

  test('a nemesis that is a file is looked for beside the configuration', () => {
    writeFileSync(join(directory, 'my.yaml'), 'hypothesis: It holds.\nsteps: [{fault: kill, target: one, for: 1s}]\n');
    const file = join(directory, 'run.yaml');
    writeFileSync(file, 'nemesis: [my.yaml, kill-one]\n');
    const plan = makePlan(loadRunFile(file, { environment }).request);
    expect(plan.schedule[0]?.kind).toBe('kill');
    expect(plan.nemesis[1]).toBe('kill-one');
  });

  test.each([
    ['systm: toy\n', 'INVALID_CONFIGURATION: unknown key "systm" at mine.yaml:1:1 (key systm); did you mean "system"?'],
    [
      'system: toy\ntime_limit: 3s\n',
      'INVALID_CONFIGURATION: unknown key "time_limit" at mine.yaml:2:1 (key time_limit); did you mean "time-limit"?',
    ],
    [
      'nodes: many\n',
      'INVALID_CONFIGURATION: nodes: "many" is not an integer from 1 to 99 at mine.yaml:1:8 (key nodes)',
    ],
    [
      'network: overlai\n',
      'INVALID_CONFIGURATION: network: "overlai" is not allowed at mine.yaml:1:10 (key network); did you mean "overlay"?',
    ],
    ['workload: [lin-kv]\n', 'INVALID_CONFIGURATION: workload: must be a string at mine.yaml:1:11 (key workload)'],
    ['- toy\n', 'INVALID_CONFIGURATION: must be a map at mine.yaml:1:1'],
    ['', 'INVALID_CONFIGURATION: the configuration is empty at mine.yaml:1:1; system: NAME'],
    ['a: *b\n', 'INVALID_YAML: invalid YAML: there is no anchor &b at mine.yaml:1:4'],
    ['a: &b\n  c: *b\n', 'INVALID_YAML: invalid YAML: *b is used inside its own anchor at mine.yaml:2:6'],
  ])('%j is refused with its place', (text, expected) => {
    expect(refusal(text)).toBe(expected);
  });

  test.each([
    [
      'time-limit: 9999999h\n',
      'BAD_DURATION: time-limit: "9999999h" is longer than 24 days at mine.yaml:1:13 (key time-limit)',
    ],
    ['time-limit: 15\n', 'BAD_DURATION: time-limit: "15" is not a duration at mine.yaml:1:13 (key time-limit)'],
    [
      'thresholds: ok_rate > 90\n',
      'BAD_THRESHOLD: threshold "ok_rate > 90": "90" is not a share at mine.yaml:1:13 (key thresholds)',
    ],
    ['workload: lin-kw\n', 'UNKNOWN_WORKLOAD: there is no workload "lin-kw" at mine.yaml:1:11 (key workload)'],
    ['nemesis: [none, kill-on]\n', 'UNKNOWN_NEMESIS: there is no nemesis "kill-on" at mine.yaml:1:10 (key nemesis)'],
    [
      'system: store\nsettings: {image: a, raeds: local}\n',
      'UNKNOWN_SETTING: store has no setting "raeds" at mine.yaml:2:22 (key settings.raeds); did you mean "reads"?',
    ],
    [
      'system: store\nsettings: {reads: lokal}\n',
      'BAD_SETTING: reads: "lokal" is not known at mine.yaml:2:12 (key settings.reads); did you mean "local"?',
    ],
    [
      'settings: {reads: local}\n',
      'UNKNOWN_SETTING: toy has no setting "reads" at mine.yaml:1:12 (key settings.reads); only systems in Docker have',
    ],
    ['system: stor\nsettings: {a: 1}\n', 'UNKNOWN_SYSTEM: there is no system "stor" at mine.yaml:1:9 (key system)'],
    ['network: overlay\n', 'CONFLICTING_FLAGS: a network can only be chosen for a system in Docker at mine.yaml:1:10'],
    [
      'workload: g-counter\nconsistency: sequential\n',
      'CONFLICTING_FLAGS: g-counter is not checked against a consistency model at mine.yaml:2:14',
    ],
    ['system: store\nbug: stale-read\n', 'CONFLICTING_FLAGS: store has no bugs to plant at mine.yaml:2:6 (key bug)'],
  ])('%j has no plan, and the place is told', (text, expected) => {
    expect(complaint(() => makePlan(read(text).request, stores))).toContain(expected);
  });
});

describe('flags beside a configuration', () => {
  const base: RunRequest = {
    system: 'store',
    settings: { reads: 'local', image: 'a' },
    rate: 5,
    places: { rate: { file: 'f', line: 1 }, 'settings.reads': { file: 'f', line: 2 }, 'settings.image': { file: 'f' } },
  };

  test('win, one by one, and have no place in the file', () => {
    const over = override(base, { rate: 9, settings: { reads: 'leader' } });
    expect(over).toEqual({
      system: 'store',
      settings: { reads: 'leader', image: 'a' },
      rate: 9,
      places: { 'settings.image': { file: 'f' } },
    });
  });

  test('another system does not inherit settings', () => {
    expect(override(base, { bin: 'node x.js' })).toEqual({
      bin: 'node x.js',
      rate: 5,
      places: { rate: { file: 'f', line: 1 } },
    });
    expect(override(base, { system: 'other', settings: { b: '1' } })).toMatchObject({ settings: { b: '1' } });
  });

  test('--set is key=value', () => {
    expect(parseSettings(['reads=local', 'image=a:b=c', 'empty='])).toEqual({
      reads: 'local',
      image: 'a:b=c',
      empty: '',
    });
    expect(complaint(() => parseSettings(['reads']))).toBe(
      'BAD_SETTING: --set: "reads" is not a setting; write key=value: --set reads=serializable',
    );
  });
});

describe('cases', () => {
  test('change what all have in common, and say how they come out', () => {
    const { cases } = read(`system: store
workload: lin-kv
settings: {reads: local}
x-slow: &slow {rate: 5}
cases:
  - {name: bad, expect: {verdict: fail, anomaly: [stale, not-linearizable]}}
  - {name: good, <<: *slow, settings: {reads: leader}}
  - {name: weak, same-history-as: bad, consistency: sequential, expect: pass}
`);
    const seen = cases?.map(({ request, ...rest }) => {
      const { places: _, ...choices } = request;
      return { ...rest, request: choices };
    });
    const common = { system: 'store', workload: 'lin-kv' };
    expect(seen).toEqual([
      {
        name: 'bad',
        request: { ...common, settings: { reads: 'local' } },
        expect: { verdict: 'fail', anomaly: ['stale', 'not-linearizable'] },
        sameHistoryAs: null,
      },
      {
        name: 'good',
        request: { ...common, rate: 5, settings: { reads: 'leader' } },
        expect: { verdict: 'pass', anomaly: [] },
        sameHistoryAs: null,
      },
      {
        name: 'weak',
        request: { ...common, settings: { reads: 'local' }, consistency: 'sequential' },
        expect: { verdict: 'pass', anomaly: [] },
        sameHistoryAs: 'bad',
      },
    ]);
  });

  test.each([
    ['[]', 'cases: has no case at mine.yaml:1:8 (key cases); - {name: bad, expect: fail}'],
    ['[{expect: pass}]', 'name is missing at mine.yaml:1:9 (key cases[0])'],
    ['[{name: a}, {name: a}]', 'name: duplicate case "a" at mine.yaml:1:27 (key cases[1].name)'],
    [
      '[{name: a, expect: fails}]',
      'expect: "fails" is not allowed at mine.yaml:1:27 (key cases[0].expect); did you mean "fail"?',
    ],
    [
      '[{name: a, expect: {verdict: pass, anomaly: lost}}]',
      'anomaly requires the verdict fail at mine.yaml:1:43 (key cases[0].expect.anomaly)',
    ],
    [
      '[{name: a, expect: {verdict: fail, anomaly: [lost, stael-read]}}]',
      'anomaly: there is no finding "stael-read" at mine.yaml:1:59 (key cases[0].expect.anomaly[1]); did you mean "stale-read"?',
    ],
    [
      '[{name: a, expect: {verdict: fail, anomaly: "lost-elemnet:g-set"}}]',
      'anomaly: there is no finding "lost-elemnet:g-set" at mine.yaml:1:52 (key cases[0].expect.anomaly); did you mean "lost-element"?',
    ],
    [
      '[{name: a, expect: {verdict: fail, anomaly: xyz}}]',
      'anomaly: there is no finding "xyz" at mine.yaml:1:52 (key cases[0].expect.anomaly); ordeal list findings shows them',
    ],
    [
      '[{name: a, nemesys: none}]',
      'unknown key "nemesys" at mine.yaml:1:19 (key cases[0].nemesys); did you mean "nemesis"?',
    ],
    [
      '[{name: a}, {name: b, same-history-as: aa}]',
      'same-history-as: there is no earlier case "aa" at mine.yaml:1:47 (key cases[1].same-history-as); did you mean "a"?',
    ],
    [
      '[{name: a}, {name: b, same-history-as: a, rate: 3}]',
      'rate cannot be changed when the history of another case is rechecked at mine.yaml:1:50 (key cases[1].rate)',
    ],
    [
      '[{name: a}, {name: b, same-history-as: a}, {name: c, same-history-as: b}]',
      'same-history-as: b does not record a history either at mine.yaml:1:78 (key cases[2].same-history-as); did you mean "a"?',
    ],
  ])('%s is refused', (cases, expected) => {
    expect(refusal(`cases: ${cases}\n`)).toBe(`INVALID_CONFIGURATION: ${expected}`);
  });
});

test('a map in the place of a text is told what to write', () => {
  expect([refusal('thresholds: {recovery: 15s}\n'), refusal('nemesis: [{fault: kill}]\n')]).toEqual([
    "INVALID_CONFIGURATION: thresholds: must be a string, not a map at mine.yaml:1:13 (key thresholds); ['recovery < 15s', 'latency_p99 < 2s']",
    'INVALID_CONFIGURATION: nemesis: must be a string, not a map at mine.yaml:1:11 (key nemesis[0]); partition-primary, or the path of a custom nemesis file',
  ]);
});

test('a checker of your own may find an anomaly that ordeal does not know', () => {
  const { cases } = read('checker: mine.js\ncases: [{name: a, expect: {verdict: fail, anomaly: torn-page}}]\n');
  expect(cases?.[0]?.expect?.anomaly).toEqual(['torn-page']);
});

describe('a profile', () => {
  const text = `system: store
settings: {reads: local, image: a}
time-limit: 20s
rate: 5
profiles:
  gate: {time-limit: 15s, settings: {reads: leader}}
  nightly: {time-limit: 10m, nemesis: kill-one}
cases:
  - {name: usual}
  - {name: short, time-limit: 1s}
`;
  const choose = (profile: string, from = text) => parseRunFile(from, 'mine.yaml', { environment, profile });

  test('replaces the choices of the file one by one, and a case still has the last word', () => {
    const { request, cases } = choose('gate');
    const { places, ...choices } = request;
    expect(choices).toEqual({
      system: 'store',
      settings: { reads: 'leader', image: 'a' },
      timeLimit: '15s',
      rate: 5,
    });
    expect(places?.['timeLimit']).toEqual({
      file: 'mine.yaml',
      line: 6,
      column: 22,
      key: 'profiles.gate.time-limit',
    });
    expect(cases?.map(each => each.request.timeLimit)).toEqual(['15s', '1s']);
    expect(read(text).request).toMatchObject({ timeLimit: '20s', settings: { reads: 'local' } });
  });

  test.each([
    [text, 'nigthly', 'UNKNOWN_PROFILE: there is no profile "nigthly"; did you mean "nightly"?'],
    [
      'rate: 5\n',
      'gate',
      'UNKNOWN_PROFILE: there is no profile "gate": the configuration defines none at mine.yaml; write one',
    ],
    [
      'profiles: {gate: {}, nightly: {time_limit: 10m}}\n',
      'gate',
      'INVALID_CONFIGURATION: unknown key "time_limit" at mine.yaml:1:32 (key profiles.nightly.time_limit)',
    ],
  ])('of %j that is wrong is refused: %s', (from, profile, expected) => {
    expect(complaint(() => choose(profile, from))).toContain(expected);
  });
});

describe('the toggles', () => {
  const folder = fileURLToPath(new URL('../toggles', import.meta.url));

  test.each(readdirSync(folder).filter(name => name.endsWith('.yaml')))(
    '%s holds a case that fails and one that passes',
    name => {
      const { cases } = loadRunFile(join(folder, name), { environment });
      expect(cases?.map(({ expect: expected }) => expected?.verdict)).toEqual(['fail', 'pass']);
      expect(cases?.[0]?.expect?.anomaly.length).toBeGreaterThan(0);
    },
  );
});
