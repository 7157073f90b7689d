/**
 * A plan takes its secrets from variables, but a server reads a mounted file as it is. So a bundle in whose project files secrets
 * were replaced has a script that puts them back.
 */

export const restoreScriptName = 'restore-secrets.mjs';

/** The variables whose marks are in `clean` more often than in `original`. */
export function marksAdded(original: string, clean: string): readonly string[] {
  const marks = new Set(clean.match(/\$\{\w+\}/g));
  return [...marks]
    .filter(mark => clean.split(mark).length > original.split(mark).length)
    .map(mark => mark.slice(2, -1));
}

/** `files` has the variables of each file, by its place in the bundle. */
export function restoreScript(files: ReadonlyMap<string, readonly string[]>): string {
  return `// Writes the values of environment variables into the files from which they were removed.
import { readFileSync, writeFileSync } from 'node:fs';

const files = ${JSON.stringify(Object.fromEntries(files), null, 2)};

const missing = new Set(Object.values(files).flat().filter(name => !process.env[name]));
if (missing.size > 0) {
  console.error('set these variables first: ' + [...missing].join(', '));
  process.exit(64);
}
for (const [file, names] of Object.entries(files)) {
  const restore = (mark, name) => (names.includes(name) ? process.env[name] : mark);
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(/\\$\\{(\\w+)\\}/g, restore));
}
`;
}
