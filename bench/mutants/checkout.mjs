/**
 * Loads the command line of a checkout into this process. The audit loop, the pool, the runner, the nemesis and the checkers are its
 * own. Only the exports in `overrides` are replaced: the clock, the toy system, worker threads, the load of the host, HTML pages,
 * and the default request rate.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { digest } from './mutants.mjs';
import { VirtualTime } from './virtual-time.mjs';

const memoized = name => `const known = {}; export const ${name} = key => (known[key] ??= real.${name}(key));`;

/** By file in `src`. In the code, `real` is the replaced module. */
const overrides = {
  'base/time.ts': `
    export const systemClock = () => hooks.time.clock();
    export const wallMs = () => Date.UTC(2027, 0) + Math.floor(hooks.time.nanos / 1e6);
    export const wallTime = () => new Date(wallMs()).toISOString();
    export const yieldToEventLoop = () => new Promise(resolve => hooks.time.clock().schedule(0, resolve));
    export const noticeSignals = yieldToEventLoop;`,
  'cli/program.ts': 'export const runProgram = main => void (hooks.main = main);',
  'system/toy/toy.ts': 'export const toySystem = () => hooks.system;',
  'system/toy/bugs.ts': `
    export const toyDefault = { ...real.toyDefault, get workload() { return hooks.system?.workloads[0]; } };`,
  // These three only save CPU time. A rate in the configuration would keep audits from varying the load.
  'config/plan/plan.ts':
    'export const makePlan = (request, ...rest) => real.makePlan({ ...request, rate: request.rate ?? 30 }, ...rest);',
  'config/nemesis/nemesis.ts': memoized('nemesisByName'),
  'fault/kinds/catalogue.ts': memoized('faultKind'),
  'check-runner/judge.ts': `
    import { judgementOf, judging } from './judging.ts';
    export async function judge(request) {
      const { task, checkerByName } = real.taskOf(request);
      return judgementOf(judging({ ...task, budget: { ...task.budget, states: 200_000, threads: 1 } }, checkerByName));
    }`,
  'orchestrator/pool/machine-load.ts': `
    const idle = { busyMs: 0, idleMs: 0, lateMs: 0, standstills: 0, thread: null, availableBytes: 2 ** 40 };
    export const loadMeter = clock => ({ sample: () => ({ ...idle, timeMs: clock.now() / 1e6 }), [Symbol.dispose]() {} });`,
  'orchestrator/write-report.ts': `
    export function writeReport(directory, judged) {
      const { verdict, judgement: { header, faults } } = judged;
      hooks.onRun({ ...verdict, workload: header.workload, kinds: faults.map(({ fault }) => fault.kind) });
      return real.writeReport(directory, judged, { isBrief: true, isAlone: true });
    }`,
  'orchestrator/write-verdict.ts': `
    export function decideWithoutHistory(...given) {
      const decision = real.decideWithoutHistory(...given);
      hooks.onRun({ ...decision.verdict, end: decision.end, kinds: [] });
      return decision;
    }`,
  'report/live/run-thread.ts': `
    export const performTask = task => real.performTask({ ...task, isAlone: true });`,
  'report/live/live-page.ts': `
    export const updatePage = () => ({ audits: [], notices: [] });`,
  'cli/audit/live-results.ts': `
    export class LiveResults { records = []; }
    for (const method of Object.getOwnPropertyNames(real.LiveResults.prototype)) LiveResults.prototype[method] ??= () => {};`,
};

const entry = `
  import './cli/main.ts';
  export { maelstromClient } from './client/maelstrom.ts';
  export { stdioCapabilities } from './runtime/stdio/cluster.ts';
  export { Endpoints } from './runtime/stdio/network/endpoint.ts';
  export { MessageNetwork } from './runtime/stdio/network/network.ts';`;

/** A command that takes this long in simulated time is stuck. */
const longestNanos = 3600e9;

/** `version` changes with the code. `parts` are the exports of `entry`. */
export async function loadCheckout(path) {
  const code = await bundle(join(path, 'src'));
  const version = digest(code);
  // From here, Node finds the dependencies of this repository.
  const file = new URL(`node_modules/.cache/${version}.mjs`, import.meta.url);
  mkdirSync(new URL('.', file), { recursive: true });
  const url = pathToFileURL(join(path, 'src/base/package-files.ts'));
  writeFileSync(file, `export const hooks = {}; const sourceUrl = ${JSON.stringify(url)};\n${code}`);
  const { hooks, ...parts } = await import(file);
  rmSync(file);
  return { version, invoke: options => invoke({ hooks, parts }, options) };
}

async function bundle(source) {
  const unused = new Set(Object.keys(overrides));
  const setup = ({ onLoad }) =>
    onLoad({ filter: new RegExp(`(${[...unused].join('|')})$`) }, ({ path, suffix }) => {
      const name = relative(source, path);
      if (suffix || !unused.delete(name)) return undefined;
      const real = JSON.stringify(`${path}?real`);
      return { contents: `export * from ${real}; import * as real from ${real}; ${overrides[name]}` };
    });
  const { outputFiles } = await build({
    stdin: { contents: entry, resolveDir: source },
    absWorkingDir: source,
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    packages: 'external',
    define: { 'import.meta.url': 'sourceUrl' },
    plugins: [{ name: 'overrides', setup }],
  });
  // Older releases have no live results.
  unused.delete('cli/audit/live-results.ts');
  if (unused.size > 0) throw new Error(`${source} does not use ${[...unused].join(', ')}`);
  return outputFiles[0].text;
}

/** Runs one command until `stopsAt` accepts the verdict of a run. Returns all runs, each with the time of its verdict. */
async function invoke({ hooks, parts }, { command, configuration, flags, system, stopsAt }) {
  const out = mkdtempSync(join(tmpdir(), 'ordeal-mutants-'));
  writeFileSync(join(out, 'ordeal.yaml'), JSON.stringify({ system: 'toy', ...configuration }));
  const time = new VirtualTime();
  Object.assign(hooks, { time, system: system({ parts, time }) });
  const runs = [];
  let [isDone, output, failure] = [false, '', null];
  hooks.onRun = run => {
    runs.push({ ...run, seconds: time.nanos / 1e9 });
    isDone ||= stopsAt(run);
  };
  const undo = [
    keepListeners(),
    // Ctrl-C must end the benchmark, not one simulated command.
    replace(process, 'on', (name, listener) =>
      name.startsWith('SIG') ? process : process.addListener(name, listener),
    ),
    replace(process, 'argv', ['node', 'ordeal', command, join(out, 'ordeal.yaml'), ...flags, '--out', out, '--quiet']),
    ...[process.stdout, process.stderr].map(stream => replace(stream, 'write', text => Boolean((output += text)))),
  ];
  // The command line exits on a usage error.
  process.on('exit', () => writeFileSync(2, output));
  try {
    void hooks
      .main()
      .catch(error => (failure = error))
      .then(() => (isDone = true));
    await time.runUntil(() => isDone || time.nanos > longestNanos);
  } finally {
    for (const each of undo) each();
    process.exitCode = undefined;
    rmSync(out, { recursive: true, force: true });
  }
  if (failure || !isDone || runs.length === 0) throw new Error(`ordeal did not finish:\n${output}`, { cause: failure });
  return runs;
}

function replace(object, key, value) {
  const before = object[key];
  object[key] = value;
  return () => (object[key] = before);
}

/** A command that is abandoned at its first finding never removes its listeners. */
function keepListeners() {
  const before = new Set(process.eventNames().flatMap(name => process.listeners(name)));
  return () => {
    for (const name of process.eventNames())
      for (const listener of process.listeners(name)) if (!before.has(listener)) process.off(name, listener);
  };
}
