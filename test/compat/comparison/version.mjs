/** A built version of ordeal, and the ways to call it. */
import { execFile, execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';

export const repository = join(import.meta.dirname, '../../..');

/** `source` is a built checkout, or a commit to build in `scratch`. */
export function openVersion(source, { name, scratch }) {
  if (existsSync(join(source, 'package.json'))) return { name, root: resolve(source) };
  const root = join(scratch, name);
  mkdirSync(root);
  execFileSync('git', ['archive', '--output', `${root}.tar`, source], { cwd: repository });
  execFileSync('tar', ['-xf', `${root}.tar`], { cwd: root });
  if (hasInstalledDependencies(root)) linkPackages(root);
  else execFileSync('npm', ['ci', '--ignore-scripts', '--prefer-offline'], { cwd: root });
  execFileSync(process.execPath, ['scripts/build.mjs'], { cwd: root });
  return { name, root };
}

function hasInstalledDependencies(root) {
  const [needed, installed] = [root, repository].map(folder => readJson(folder, 'package-lock.json').packages);
  return Object.entries(needed).every(([path, { version }]) => path === '' || installed[path]?.version === version);
}

/** One link for each package, because the build adds its own command to `.bin`. */
function linkPackages(root) {
  mkdirSync(join(root, 'node_modules/.bin'), { recursive: true });
  const packages = readdirSync(join(repository, 'node_modules')).filter(name => !name.startsWith('.'));
  for (const name of [...packages, '.bin/tsc'])
    symlinkSync(join(repository, 'node_modules', name), join(root, 'node_modules', name));
}

export function importFrom({ root }, entry = '.') {
  return import(join(root, readJson(root, 'package.json').exports[entry].default));
}

/** Calls `observe(version, input)` of the module at a URL in a process of its own, and returns the result. */
export async function observeIn(version, { module, folder, input }) {
  const cwd = join(folder, version.name);
  writeFiles(cwd, { 'request.json': { module, version, input } });
  const env = { PATH: process.env.PATH, HOME: cwd, ORDEAL_COMPOSE: 'builtin' };
  await promisify(execFile)(process.execPath, [join(import.meta.dirname, 'observer.mjs')], { cwd, env });
  return readJson(cwd, 'results.json');
}

export const observeInBoth = (versions, request) => Promise.all(versions.map(each => observeIn(each, request)));

/** Runs a command in this process, which saves a second of loading. Calls must not overlap. */
export async function callCommand({ root }, [name, ...words]) {
  const module = { accept: 'bugs/accept', report: 'report', convert: 'convert' }[name] ?? `${name}/${name}`;
  const { subcommand } = await import(join(root, `build/cli/${module}.js`));
  const { printError } = await import(join(root, 'build/cli/failure.js'));
  const output = { stdout: '', stderr: '' };
  for (const stream of Object.keys(output)) {
    process[stream].write = text => {
      output[stream] += text;
      return true;
    };
  }
  try {
    await subcommand.exitOverride().parseAsync(words, { from: 'user' });
    return { exit: process.exitCode ?? 0, ...output };
  } catch (error) {
    return { exit: printError(error), error: error.code, ...output };
  } finally {
    process.exitCode = undefined;
    for (const stream of Object.keys(output)) delete process[stream].write;
  }
}

export const readJson = (...path) => JSON.parse(readFileSync(join(...path), 'utf8'));

/** Anything but a string is written as JSON, which is YAML too. */
export function writeFiles(folder, files) {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  }
}
