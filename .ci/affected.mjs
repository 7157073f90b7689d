/**
 * Prints the tests and scripts that CI runs for the current change: `node .ci/affected.mjs [FOLDER]`.
 *
 * With a folder, it writes three lists there instead: `changed`, `selected` and `full-size`. Only a known base leaves out a test file.
 * Without any base, every file counts as changed.
 */
import { readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { changesIn } from './changes.mjs';
import { checksIn, fullSizeProperties, select } from './selection.mjs';

const root = dirname(import.meta.dirname);
const [folder] = process.argv.slice(2);
const wantsAll = process.env.ORDEAL_TESTS === 'all';
const changes = wantsAll ? null : changesIn(root, process.env.ORDEAL_BASE);
const checks = checksIn(root);
const isKnown = changes !== null && !changes.isGuess;
const { selected, unplaced } = isKnown ? select(checks, changes.paths) : { selected: checks, unplaced: [] };

if (changes) console.error(`Files changed since ${changes.base.slice(0, 8)}: ${changes.paths.length}`);
if (changes?.isGuess)
  console.error(`No base is known, so every test file runs, with the rows that those changes affect.`);
if (!changes && !wantsAll)
  console.error(
    'No base is in this clone, so every store is tested, for hours. Fetch more history, or set ORDEAL_BASE.',
  );
if (unplaced.length > 0) console.error(`These may affect any test: ${unplaced.slice(0, 5).join(', ')}`);
console.error(`Selected ${selected.length} of ${checks.length} test files and scripts`);

const lines = paths => paths.map(path => `${path}\n`).join('');
const pathsOf = some => some.map(({ path }) => path);
const filesIn = name => readdirSync(join(root, name), { recursive: true }).map(each => join(name, each));
if (folder) {
  const rewritten = changes?.paths.filter(path => !changes.moved.includes(path));
  writeFileSync(join(folder, 'changed'), lines(rewritten ?? ['src', 'test', 'examples'].flatMap(filesIn)));
  writeFileSync(join(folder, 'selected'), lines(pathsOf(selected)));
  writeFileSync(join(folder, 'full-size'), lines(pathsOf(fullSizeProperties(checks, rewritten ?? null))));
} else {
  process.stdout.write(lines(pathsOf(selected)));
}
