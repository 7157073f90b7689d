/** Compiles one-line programs, which are generated from the old declarations, against both versions with `tsc --strict`. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { repository, writeFiles } from '../version.mjs';
import { statementsFor } from './statements.mjs';

export async function compareTypes({ versions, folder, signatures }) {
  const statements = statementsFor(signatures);
  const source = statements.map(({ name, code }) => `${code} // ${name}`).join('\n');
  const errors = await Promise.all(versions.map(version => errorsByLine(version, join(folder, version.name), source)));
  // Statements are guesses, and only those that the old version accepts are programs for it.
  const valid = [...statements.entries()].filter(([at]) => !errors[0].has(at + 1));
  assert(valid.length > 0.8 * statements.length, 'most statements must compile with the old version');
  return errors.map(found =>
    Object.fromEntries(valid.map(([at, { name }]) => [name, { compiles: !found.has(at + 1) }])),
  );
}

async function errorsByLine({ root }, cwd, source) {
  writeFiles(cwd, { 'program.mts': `${source}\nexport const wrong: number = '';\n` });
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(root, join(cwd, 'node_modules/ordeal'));
  symlinkSync(join(repository, 'node_modules/@types'), join(cwd, 'node_modules/@types'));
  const flags =
    '--strict --noEmit --skipLibCheck --module nodenext --target es2023 --lib esnext --types node program.mts';
  const output = await new Promise(resolve => {
    execFile(join(repository, 'node_modules/.bin/tsc'), flags.split(' '), { cwd, maxBuffer: Infinity }, (_, stdout) =>
      resolve(stdout),
    );
  });
  writeFiles(cwd, { 'errors.txt': output });
  const lines = new Set(Array.from(output.matchAll(/^program\.mts\((\d+),/gm), ([, line]) => Number(line)));
  // A syntax error would keep the compiler from checking any type.
  assert(
    lines.has(source.split('\n').length + 1),
    `the compiler missed the error in the last line:\n${output.slice(0, 2000)}`,
  );
  return lines;
}
