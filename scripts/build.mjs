/**
 * The build: `node scripts/build.mjs`.
 *
 * `build/` receives every module of `src/` compiled on its own, for tests and benches. `dist/` receives the package as it
 * is published: a bundle that holds its dependencies, so that a command loads a few files and an installation brings one
 * package. The entry points of the bundle share their modules: a model imported from `ordeal/models` is the very object
 * that `ordeal/check` knows.
 *
 * The build is skipped when neither its inputs nor its outputs have changed. It does not check types: `npm run typecheck` does.
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, transform } from 'esbuild';
import { declarationFile, neededDeclarations } from './declarations.mjs';

/** What users import. Programs and workers that the source starts itself are found in the source. */
const entryPoints = {
  index: 'src/index.ts',
  check: 'src/checker/check.ts',
  models: 'src/model/catalogue.ts',
  vitest: 'src/vitest.ts',
  'fast-check': 'src/fast-check.ts',
  pg: 'src/pg-recorder/record.ts',
};

/** Features that are not used here: dockerode's BuildKit sessions and its ssh without the `ssh` command, and Zod's translations. */
const unusedPackages = /^(ssh2|protobufjs|@grpc\/.*|\.\.\/locales\/index\.js)$/;

const stampFile = join('build', '.stamp');

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
// The first `npx ordeal` in a clone links the clone into the cache of npm, which runs `prepare` once more and hides its output.
const isForNpx = process.env.npm_command === 'exec' && process.env.npm_lifecycle_event === 'prepare';
if (isForNpx && existsSync('dist/package.json')) process.exit(0);
/** Packages that users have installed themselves if they import the entry point of the same name. */
const peers = Object.keys(JSON.parse(readFileSync('package.json', 'utf8')).peerDependencies);
const named = filesNamedInSource();
const settings = [
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.build.json',
  'scripts/build.mjs',
  'scripts/declarations.mjs',
];
/** Messages refer to these pages, and the pages to the examples. */
const documents = ['README.md', 'LICENSE', 'CHANGELOG.md', 'CONTRIBUTING.md', 'docs', ...exampleFiles('examples')];
const inputs = digest(['src', ...documents, 'node_modules/.package-lock.json', ...settings, ...named.data]);
const stamp = () => `${inputs} ${digest(['build', 'dist'])}`;
if (!existsSync(stampFile) || readFileSync(stampFile, 'utf8') !== stamp()) {
  await buildAll();
  writeFileSync(stampFile, stamp());
}
linkCommand();

async function buildAll() {
  for (const folder of ['build', 'dist']) rmSync(folder, { recursive: true, force: true });
  const [, , packages] = await Promise.all([
    compileModules(),
    bundleViewer(),
    bundlePackage(),
    bundleCheckScript(),
    bundleLauncher(),
  ]);
  for (const path of named.data) cpSync(path, join('dist', path), { recursive: true });
  cpSync('build/viewer', 'dist/viewer', { recursive: true });
  // The manual tells users to copy this file from there.
  cpSync('src/stores/glusterfs/cluster/image/agent.py', 'dist/src/system/glusterfs/image/agent.py');
  copyTypes();
  writeLicences(packages);
  writeManifest();
}

/** A hash of the names and contents of these files and folders. */
function digest(paths) {
  const hash = createHash('sha1');
  const add = path => {
    const found = statSync(path, { throwIfNoEntry: false });
    if (found?.isDirectory()) for (const name of readdirSync(path)) add(join(path, name));
    else if (found && path !== stampFile) hash.update(`${path} ${found.size}\n`).update(readFileSync(path));
  };
  for (const path of paths) add(path);
  return hash.digest('hex');
}

/** Without what running an example leaves in its folder, such as keys and data. */
function exampleFiles(folder) {
  const ignoreFile = join(folder, '.gitignore');
  const ignored = existsSync(ignoreFile) ? readFileSync(ignoreFile, 'utf8').split(/[\s/]+/) : [];
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !['node_modules', '.ordeal', ...ignored].includes(name))
    .flatMap(entry => (entry.isDirectory() ? exampleFiles(join(folder, entry.name)) : [join(folder, entry.name)]));
}

/** What `compiledFile` and `packageFile` are called with; see `src/base/package-files.ts`. */
function filesNamedInSource() {
  const text = readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter(path => path.endsWith('.ts'))
    .map(path => readFileSync(join('src', path), 'utf8'))
    .join('\n');
  const [computed] = /(?<!function )\b(compiledFile|packageFile)\((?!'[^']+'\)).*/.exec(text) ?? [];
  if (computed) throw new Error(`the file would be missing from the bundle; name it with a literal: ${computed}`);
  const argumentsOf = name => [...text.matchAll(new RegExp(`\\b${name}\\('([^']+)'\\)`, 'g'))].map(([, path]) => path);
  return {
    modules: argumentsOf('compiledFile').filter(path => path.endsWith('.js')),
    data: argumentsOf('packageFile').filter(path => path !== 'package.json'),
  };
}

async function compileModules() {
  const compiler = spawn('node_modules/.bin/tsc', ['-p', 'tsconfig.build.json', '--noCheck'], { stdio: 'inherit' });
  const [status] = await once(compiler, 'exit');
  if (status !== 0) process.exit(1);
}

async function bundleViewer() {
  await build({
    entryPoints: {
      run: 'src/viewer/run/main.ts',
      index: 'src/viewer/index/main.ts',
      style: 'src/viewer/style.css',
    },
    outdir: 'build/viewer',
    bundle: true,
    minify: true,
    target: ['chrome110', 'firefox115', 'safari16.4'],
    logLevel: 'warning',
  });
}

/** Returns the folders of the packages that are in the bundle. Names are kept and lines are short, for stack traces. */
async function bundlePackage() {
  const started = named.modules.map(path => [path.replace(/\.js$/, ''), `src/${path.replace(/\.js$/, '.ts')}`]);
  const { metafile } = await build({
    entryPoints: {
      ...entryPoints,
      ...Object.fromEntries(started),
      'chunks/main': 'src/cli/main.ts',
      'chunks/store-promises': 'src/config/store-promises.ts',
    },
    outdir: 'dist',
    chunkNames: 'chunks/[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    minifySyntax: true,
    minifyWhitespace: true,
    lineLimit: 160,
    legalComments: 'none',
    external: peers,
    metafile: true,
    logLevel: 'warning',
    plugins: [
      { name: 'commonjs', setup: supportCommonJs },
      { name: 'zod', setup: omitUnusedZod },
    ],
  });
  const folders = Object.keys(metafile.inputs).flatMap(path => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  return new Set(folders);
}

/** Apart from the package, so that it imports no shared chunk. */
async function bundleLauncher() {
  const setup = ({ onResolve }) =>
    onResolve({ filter: /\/main\.ts$/ }, () => ({ path: './chunks/main.js', external: true }));
  const asScript = {
    format: 'cjs',
    define: { 'import.meta.url': 'scriptUrl' },
    banner: { js: "'use strict';\nconst scriptUrl = require('node:url').pathToFileURL(__filename);" },
  };
  // Scripts that do not use the installed command know it as `ordeal.js`.
  for (const [outfile, form] of Object.entries({ 'dist/ordeal.cjs': asScript, 'dist/ordeal.js': { format: 'esm' } })) {
    await build({
      ...form,
      entryPoints: ['src/cli/launch.ts'],
      outfile,
      bundle: true,
      platform: 'node',
      logLevel: 'warning',
      plugins: [{ name: 'commands', setup }],
    });
    chmodSync(outfile, 0o755);
  }
}

/**
 * `ordeal check` as one function expression, which `src/cli/code-cache.ts` calls. The script has its own copy of every
 * module, so what it imports from the rest of the package must return plain data.
 */
async function bundleCheckScript() {
  const setup = ({ onResolve }) => {
    onResolve({ filter: /\/store-promises\.ts$/ }, () => ({ path: './store-promises.js', external: true }));
    // Never imported: the launcher does not use the script for `--report` or a custom checker.
    onResolve({ filter: /^\.\/page\.ts$|\/with-extensions\.ts$/ }, ({ kind }) =>
      kind === 'dynamic-import' ? { external: true } : undefined,
    );
  };
  const { outputFiles } = await build({
    entryPoints: ['src/cli/check/main.ts'],
    bundle: true,
    write: false,
    format: 'cjs',
    platform: 'node',
    target: 'node20.19',
    minifySyntax: true,
    minifyWhitespace: true,
    lineLimit: 160,
    legalComments: 'none',
    define: { 'import.meta.url': 'scriptUrl' },
    logLevel: 'warning',
    plugins: [{ name: 'clients', setup }],
  });
  // In a plain script, only local variables are renamed, so stack traces keep the names of functions.
  const minified = await transform(outputFiles[0].text, { minify: true, lineLimit: 160, target: 'node20.19' });
  const code = minified.code
    // Code that comes from V8's cache cannot use `import()`.
    .replaceAll(/\bimport\(/g, 'loadModule(')
    // esbuild escapes strings, but not regular expressions.
    .replaceAll(/[\u0080-\uffff]/g, character => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
  const script = `(function (require, loadModule, scriptUrl) {'use strict';\n${code}})`;
  mkdirSync('dist/chunks', { recursive: true });
  writeFileSync('dist/chunks/check-script.js', `// ${createHash('sha1').update(script).digest('hex')}\n${script}\n`);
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

/** Copies the type declarations that users need, with those of dependencies, which are not installed with this package. */
function copyTypes() {
  const compiled = Object.values(entryPoints).map(path => path.replace(/^src\/(.*)\.ts$/, 'build/$1.d.ts'));
  const targetOf = file => file.replace(/^build|^node_modules/, 'dist/types');
  for (const [file, needed] of neededDeclarations(compiled, peers)) {
    const text = needed.replaceAll(/(from |import\()(['"])([^'"]+)\2/g, (statement, start, quote, name) => {
      const declarations = declarationFile(name, { importer: file, peers });
      if (declarations === null) return statement;
      const path = relative(dirname(targetOf(file)), targetOf(declarations)).replace(/\.d\.ts$/, '.js');
      return `${start}${quote}${path.startsWith('.') ? path : `./${path}`}${quote}`;
    });
    mkdirSync(dirname(targetOf(file)), { recursive: true });
    // The inferred types of schemas are nested so deeply that most of their bytes are indentation.
    writeFileSync(targetOf(file), withShortImports(text).replaceAll(/^(?: {4}){2,}/gm, '\t'));
  }
}

/** Inferred types spell out the path of a module at each use. This names each path once. */
function withShortImports(text) {
  const paths = [];
  const short = text.replaceAll(/(?<!typeof )import\(("[^"]+")\)\./g, (_, path) => {
    if (!paths.includes(path)) paths.push(path);
    return `m${paths.indexOf(path)}.`;
  });
  return short + paths.map((path, at) => `import type * as m${at} from ${path};\n`).join('');
}

function writeLicences(folders) {
  const texts = Array.from(folders, folder => {
    const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    const file = readdirSync(folder).find(entry => /^licen[cs]e/i.test(entry));
    return `${name} ${version} (${license})\n\n${file ? readFileSync(join(folder, file), 'utf8').trim() : ''}`.trim();
  });
  const title = 'This package contains code from the following packages.';
  writeFileSync('dist/THIRD-PARTY-LICENSES.txt', `${[title, ...texts].join(`\n\n${'-'.repeat(80)}\n\n`)}\n`);
}

/** The published package is `dist/` itself, and needs nothing else. */
function writeManifest() {
  const manifest = JSON.parse(readFileSync('package.json', 'utf8'));
  for (const field of ['files', 'scripts', 'allowScripts', 'dependencies', 'devDependencies']) delete manifest[field];
  writeFileSync('dist/package.json', `${JSON.stringify(manifest, null, 2).replaceAll('./dist/', './')}\n`);
  for (const path of documents) cpSync(path, join('dist', path), { recursive: true });
}

/** Makes `npx ordeal` work in a clone. */
function linkCommand() {
  rmSync('node_modules/.bin/ordeal', { force: true });
  symlinkSync('../../dist/ordeal.cjs', 'node_modules/.bin/ordeal');
}
