/**
 * Loads TypeScript modules of `src/` or `test/` with all that they import, without a build.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';

// Stack traces name the lines of the source.
process.setSourceMapsEnabled(true);

/** `paths`: from the folder of the project. What the modules import is there once, so an object of one is known to the others. */
export async function load(...paths) {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  const outfile = join(folder, 'bundle.mjs');
  try {
    await build({
      stdin: {
        contents: paths.map(path => `export * from './${path}';`).join('\n'),
        resolveDir: fileURLToPath(new URL('..', import.meta.url)),
      },
      bundle: true,
      platform: 'node',
      format: 'esm',
      outfile,
      sourcemap: 'inline',
      sourcesContent: false,
      logLevel: 'error',
    });
    return await import(pathToFileURL(outfile).href);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
