/**
 * The one instance of the main script in a thread, shared by the command and by the user's modules that import the package.
 * The build copies this file to `dist/chunks`.
 */
import * as portable from './portable.js';

export const scriptUrl = new URL('main-script.cjs', import.meta.url);

const provided = { portable };
let modules;

/**
 * Runs a module of the script unless it has run, and returns its exports.
 *
 * @param {string} path Its source file.
 * @param {() => Function} compile Returns the script's function. Only the first caller's is used.
 * @param {Record<string, object>} peers The user's packages that the module imports.
 */
export function load(path, compile, peers = {}) {
  Object.assign(provided, peers);
  modules ??= compile()(dependency, name => import(name), scriptUrl.href);
  return modules[path]();
}

function dependency(name) {
  const found = provided[name] ?? process.getBuiltinModule(name);
  if (!found) throw new Error(`${name} is not in the bundle`);
  return found;
}
