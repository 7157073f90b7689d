/**
 * The results of the full tier, one file for each shard in `.ordeal/full-tier`, so that those of several machines can be copied
 * together. A result counts only for the source that it tested.
 *
 *     node .ci/summary.mjs           prints what is missing for a release
 *     node .ci/summary.mjs source
 *     node .ci/summary.mjs record SHARD SOURCE PASSED FAILED SECONDS
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { shards } from './tiers.mjs';

/** What makes the product. Tests and docs are not among them, so that fixing one test does not void every shard. */
const sourcePaths = [
  'src',
  'nemesis',
  'examples',
  'scripts',
  'action.yml',
  '.ci/release',
  '.npmrc',
  'package*.json',
  'tsconfig*.json',
];

const fileOf = (root, shard) => join(root, '.ordeal/full-tier', `${shard}.json`);

/** A hash of the source as it is on disk, committed or not. */
export function sourceOf(root) {
  const words = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', ...sourcePaths];
  const paths = execFileSync('git', words, { cwd: root, encoding: 'utf8' }).split('\0');
  const hash = createHash('sha256');
  for (const path of paths.filter(each => each !== '' && existsSync(join(root, each))).toSorted()) {
    const content = readFileSync(join(root, path));
    hash.update(`${path} ${content.length}\n`).update(content);
  }
  return hash.digest('hex');
}

/** @param {{ source: string, passed: number, failed: number, seconds: number }} result */
export function record(root, shard, result) {
  if (result.source !== sourceOf(root)) throw new Error('the source changed while it was tested');
  mkdirSync(dirname(fileOf(root, shard)), { recursive: true });
  writeFileSync(fileOf(root, shard), `${JSON.stringify(result)}\n`);
}

/** The result of each shard. Throws unless all have passed on this source. */
export function greenSummary(root) {
  const source = sourceOf(root);
  const results = Object.keys(shards).map(shard => {
    const file = fileOf(root, shard);
    return [shard, existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {}];
  });
  const open = results.filter(([, result]) => !isGreen(result, source)).map(([shard]) => shard);
  if (open.length > 0)
    throw new Error(`the full tier has not passed on this source; run .ci/run --full ${open.join(' ')}`);
  return Object.fromEntries(results);
}

export function isGreen(result, source) {
  return result.source === source && result.passed > 0 && result.failed === 0;
}

if (realpathSync(process.argv[1] ?? '.') === import.meta.filename) {
  const root = dirname(import.meta.dirname);
  const [action, shard, source, ...counts] = process.argv.slice(2);
  const [passed, failed, seconds] = counts.map(Number);
  try {
    if (action === 'source') console.log(sourceOf(root));
    else if (action === 'record') record(root, shard, { source, passed, failed, seconds });
    else console.table(greenSummary(root), ['passed', 'failed', 'seconds']);
  } catch (error) {
    console.error(`FAILED: ${error.message}`);
    process.exitCode = 1;
  }
}
