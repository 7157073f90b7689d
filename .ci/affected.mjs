/**
 * Prints the tests and scripts that CI runs for the current change: `node .ci/affected.mjs [FOLDER]`.
 *
 * With a folder, it writes three lists there instead: `changed`, `selected` and `full-size`.
 */
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { changesIn } from './changes.mjs';
import { checksIn, fullSizeProperties, select } from './selection.mjs';

const root = dirname(import.meta.dirname);
const [folder] = process.argv.slice(2);
const wantsAll = process.env.ORDEAL_TESTS === 'all';
const changes = wantsAll ? null : changesIn(root, process.env.ORDEAL_BASE);
const checks = checksIn(root);
const { selected, unplaced } = changes ? select(checks, changes.paths) : { selected: checks, unplaced: [] };

if (changes) console.error(`Files changed since ${changes.base.slice(0, 8)}: ${changes.paths.length}`);
else if (!wantsAll)
  console.error('The base of the change is not in this clone. Fetch more history, or set ORDEAL_BASE.');
if (unplaced.length > 0) console.error(`These may affect any test: ${unplaced.slice(0, 5).join(', ')}`);
console.error(`Selected ${selected.length} of ${checks.length} test files and scripts`);

const lines = paths => paths.map(path => `${path}\n`).join('');
const pathsOf = some => some.map(({ path }) => path);
if (folder) {
  const rewritten = changes?.paths.filter(path => !changes.moved.includes(path));
  writeFileSync(join(folder, 'changed'), lines(changes?.paths ?? []));
  writeFileSync(join(folder, 'selected'), lines(pathsOf(selected)));
  writeFileSync(join(folder, 'full-size'), lines(pathsOf(fullSizeProperties(checks, rewritten ?? null))));
} else {
  process.stdout.write(lines(pathsOf(selected)));
}
