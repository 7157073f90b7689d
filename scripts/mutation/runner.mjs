/**
 * A Stryker plugin that tries each mutant on the tests of its target that reach it, until one fails.
 */
import { matchesGlob, relative } from 'node:path';
import { declareClassPlugin, PluginKind } from '@stryker-mutator/api/plugin';
import { chosenTargets } from './targets.mjs';
import { compile, runTest } from './test-file.mjs';

/** The instrumented source reads the active mutant here, and records its coverage. */
const stryker = (globalThis.__stryker__ ??= {});
const coverage = (stryker.mutantCoverage ??= { static: {}, perTest: {} });

/** Stryker starts the runner again after a crash or a timeout, and then does not repeat the first run. So each runner makes its own. */
class Runner {
  /** By path: how to load it, the mutants that loading reaches, and its tests as loaded without a mutant. */
  files = new Map();
  results = [];

  capabilities() {
    return { reloadEnvironment: true };
  }

  async init() {
    // A mutant may break something that no test awaits.
    process.on('unhandledRejection', () => undefined);
    for (const path of new Set(chosenTargets.flatMap(({ tests }) => tests))) await this.firstRun(path);
    this.coverage = structuredClone({
      static: Object.assign({}, ...Array.from(this.files.values(), ({ loading }) => loading)),
      perTest: coverage.perTest,
    });
  }

  async firstRun(path) {
    const load = await compile(path);
    const loading = (coverage.static = {});
    const { tests, afterAll } = await load();
    coverage.static = {};
    const known = tests.map(({ name }) => ({ id: `${path}#${name}`, snapshots: [] }));
    for (const [at, test] of tests.entries()) {
      const { id, snapshots } = known[at];
      const begin = performance.now();
      stryker.currentTestId = id;
      await runTest(test, snapshots).catch(cause => Promise.reject(new Error(`${id} fails: ${cause.stack}`)));
      stryker.currentTestId = undefined;
      const timeSpentMs = performance.now() - begin;
      // A mutant that never settles a promise would otherwise cost a minute.
      known[at].timeoutMs = 5_000 + 20 * timeSpentMs;
      this.results.push({ id, name: test.name, fileName: path, status: 0, timeSpentMs });
    }
    for (const hook of afterAll) await hook();
    // After its last hook, a file's tests cannot run again.
    this.files.set(path, { load, loading, known, reusable: afterAll.length === 0 ? { tests, afterAll } : null });
  }

  dryRun() {
    return { status: 'complete', tests: this.results, mutantCoverage: this.coverage };
  }

  async mutantRun({ activeMutant: { id }, sandboxFileName, hitLimit }) {
    Object.assign(stryker, { activeMutant: id, hitLimit, hitCount: 0 });
    const source = relative('.', sandboxFileName);
    const { tests } = chosenTargets.find(({ mutate }) => mutate.some(glob => matchesGlob(source, glob)));
    for (const path of tests) {
      const killer = await this.killerIn(this.files.get(path), id);
      if (killer) return { status: 'killed', killedBy: [killer], failureMessage: killer, nrOfTests: 1 };
    }
    return { status: 'survived', nrOfTests: 1 };
  }

  async killerIn({ load, loading, known, reusable }, mutant) {
    const isStatic = mutant in loading;
    const reaches = ({ id }) => isStatic || this.coverage.perTest[id]?.[mutant] !== undefined;
    if (!known.some(reaches)) return null;
    let [current, loaded] = [known[0], null];
    try {
      loaded = (!isStatic && reusable) || (await load());
      for (const [at, each] of known.entries()) {
        current = each;
        if (reaches(each)) await runTest(loaded.tests[at], each.snapshots, each.timeoutMs);
      }
      return null;
    } catch {
      return current.id;
    } finally {
      for (const hook of loaded?.afterAll ?? []) await hook();
    }
  }
}

export const strykerPlugins = [declareClassPlugin(PluginKind.TestRunner, 'bundled', Runner)];
