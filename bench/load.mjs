/**
 * Loads TypeScript modules of `src/` or `test/` with all that they import, without a build.
 */
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

/** `paths`: from the folder of the project. What the modules import is there once, so an object of one is known to the others. */
export async function load(...paths) {
  const { outputFiles } = await build({
    stdin: {
      contents: paths.map(path => `export * from './${path}';`).join('\n'),
      resolveDir: fileURLToPath(new URL('..', import.meta.url)),
    },
    bundle: true,
    platform: 'node',
    format: 'esm',
    write: false,
    logLevel: 'error',
  });
  return import(`data:text/javascript;base64,${Buffer.from(outputFiles[0].contents).toString('base64')}`);
}
