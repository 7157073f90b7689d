/** What `ordeal report` makes of output directories whose invocations were retried, killed, resumed or sharded. */
import { cpSync, mkdtempSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const changes = {
  'as it is': () => undefined,
  'without journals': folder => remove(folder, path => path.endsWith('journals')),
  'without its first run': folder => remove(folder, path => path === runsIn(folder)[0]),
};

function pathsIn(folder) {
  return readdirSync(folder, { recursive: true }).map(String).toSorted();
}

function runsIn(folder) {
  return pathsIn(folder).filter(path => /(^|\/)runs\/[^/]+$/.test(path));
}

function remove(folder, isWanted) {
  for (const path of pathsIn(folder).filter(isWanted)) rmSync(join(folder, path), { recursive: true });
}

/**
 * The closing line, with the exit code, of a report of the directory and of the last invocation in it.
 * `report(cwd, words)` runs that command, and returns its `status` and `stdout`.
 */
export async function reportsOf(report, { inputs, output }) {
  const lines = {};
  for (const [name, change] of Object.entries(changes)) {
    const cwd = mkdtempSync(join(tmpdir(), 'ordeal-endings-'));
    const folder = join(cwd, '.ordeal');
    cpSync(inputs, cwd, { recursive: true });
    cpSync(output, folder, { recursive: true });
    // A run that was written a moment ago is taken to be in progress.
    for (const path of pathsIn(folder)) utimesSync(join(folder, path), 0, 0);
    change(folder);
    const closingLine = async (...paths) => {
      const { status, stdout } = await report(cwd, [...paths, '--exit-code', '--format', 'text']);
      return `${status} ${stdout.trimEnd().split('\n').at(-1)}`.trim();
    };
    lines[name] = await closingLine('.ordeal');
    if (name === 'as it is') lines['the last invocation'] = await closingLine();
    rmSync(cwd, { recursive: true });
  }
  return lines;
}
