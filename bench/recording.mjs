/**
 * What recording for diagnosis costs, as ratios to another build: the time to open the page of a run with a 50 MB log, the
 * throughput of unthrottled runs, and the disk use of passing episodes. Needs a build, Chromium and Docker.
 *
 *   node bench/recording.mjs OTHER_CHECKOUT [page] [throughput] [disk]
 *
 * The builds alternate, and medians are compared. ROUNDS sets the runs per build and system.
 */
import { spawnSync } from 'node:child_process';
import { lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';

const [other, ...chosen] = process.argv.slice(2);
if (!other) throw new Error('usage: node bench/recording.mjs OTHER_CHECKOUT [page] [throughput] [disk]');
const root = resolve(import.meta.dirname, '..');
const builds = [resolve(other), root];
const folder = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));

/** Returns the output directory. */
function ordeal(build, words, ...more) {
  const out = mkdtempSync(join(folder, 'out-'));
  const all = [join(build, 'dist/ordeal.js'), ...words.split(' '), ...more, '--seed', '1', '--out', out];
  const { status, stderr } = spawnSync(process.execPath, all, { cwd: folder, encoding: 'utf8' });
  if (status > 4) throw new Error(stderr);
  return out;
}

async function compare(title, rounds, measure) {
  const samples = [[], []];
  for (let round = 0; round < rounds; round++)
    for (const at of round % 2 === 0 ? [0, 1] : [1, 0]) samples[at].push(Math.round(await measure(builds[at])));
  const [before, now] = samples.map(each => each.toSorted((a, b) => a - b)[Math.floor(rounds / 2)]);
  console.log(
    `${title}: other ${before}, this ${now}, ratio ${(now / before).toFixed(2)} (${samples.join(' against ')})`,
  );
}

const parts = {
  async page() {
    const bin = `node ${join(root, 'test/promises/nodes/drops-its-set.mjs')} 25`;
    const words =
      'run --workload g-set --nodes 1 --nemesis none --time-limit 2s --timeout 20s --converge-within 200ms --bin';
    const pages = new Map(builds.map(build => [build, join(ordeal(build, words, bin), 'latest/report.html')]));
    const browser = await chromium.launch({
      executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium-headless-shell',
    });
    await compare('page with a 50 MB log, ms until drawn', 7, async build => {
      const page = await browser.newPage();
      await page.addInitScript(() => {
        const note = () => requestAnimationFrame(() => setTimeout(() => (globalThis.drawnAt = performance.now())));
        new MutationObserver(note).observe(document, { subtree: true, attributeFilter: ['data-ready'] });
      });
      await page.goto(pathToFileURL(pages.get(build)).href);
      const ms = await (await page.waitForFunction(() => globalThis.drawnAt)).jsonValue();
      await page.close();
      return ms;
    });
    await browser.close();
  },
  async throughput() {
    for (const system of ['toy', 'etcd --set image=built-in']) {
      await compare(`${system}, operations in 2 s`, Number(process.env.ROUNDS ?? 3), build => {
        const out = ordeal(build, `run ${system} --nodes 3 --workload lin-kv --nemesis none --rate 0 --time-limit 2s`);
        const history = readFileSync(join(out, 'latest/history.jsonl'), 'utf8');
        return history.slice(history.indexOf('"main"'), history.indexOf('"heal"')).split('"invoke"').length - 1;
      });
    }
  },
  async disk() {
    await compare('passing episode of an audit with its share of the journal, bytes', 1, build => {
      const out = ordeal(build, 'audit toy --workload lin-kv --fault kill --nodes 3 --for 10s');
      const files = readdirSync(out, { recursive: true }).filter(name => /^(runs|journals)\/.*\./.test(name));
      return (
        files.reduce((sum, name) => sum + lstatSync(join(out, name)).size, 0) / readdirSync(join(out, 'runs')).length
      );
    });
  },
};

try {
  for (const name of chosen.length > 0 ? chosen : Object.keys(parts)) await parts[name]();
} finally {
  rmSync(folder, { recursive: true, force: true });
}
