/** The settings of esbuild that all bundles of the package share. */
import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';

/** Features that are not used here: dockerode's BuildKit sessions and its ssh without the `ssh` command, and Zod's translations. */
const unusedPackages = /^(ssh2|protobufjs|@grpc\/.*|\.\.\/locales\/index\.js)$/;

/**
 * Names are kept and lines are short, for stack traces.
 *
 * @param {import('esbuild').Plugin[]} plugins
 * @returns {import('esbuild').BuildOptions}
 */
export function bundleOptions(...plugins) {
  return {
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    minifySyntax: true,
    minifyWhitespace: true,
    lineLimit: 160,
    legalComments: 'none',
    metafile: true,
    logLevel: 'warning',
    plugins: [...plugins, { name: 'commonjs', setup: supportCommonJs }, { name: 'zod', setup: omitUnusedZod }],
  };
}

/** CommonJS packages load the modules of Node with `require`, which does not exist in an ES module. */
function supportCommonJs({ onResolve, onLoad }) {
  onResolve({ filter: unusedPackages }, ({ path }) => ({ path, namespace: 'unused' }));
  onResolve({ filter: /^[a-z_:/]+$/ }, ({ path, kind }) =>
    kind === 'require-call' && isBuiltin(path) ? { path, namespace: 'builtin' } : undefined,
  );
  onLoad({ filter: /.*/, namespace: 'builtin' }, ({ path }) => ({
    contents: `module.exports = process.getBuiltinModule('${path}');`,
  }));
  onLoad({ filter: /.*/, namespace: 'unused' }, () => ({ contents: '' }));
}

/** esbuild keeps every member of the object `z`, but only the used ones of a namespace. */
function omitUnusedZod({ onLoad }) {
  onLoad({ filter: /\.ts$/ }, ({ path }) => ({
    contents: readFileSync(path, 'utf8').replace("import { z } from 'zod'", "import * as z from 'zod'"),
    loader: 'ts',
  }));
}
