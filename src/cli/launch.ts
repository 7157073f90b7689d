#!/usr/bin/env node
/**
 * The executable. `check` often has less to do than Node needs to load its modules, so the build also packs it into
 * one script, which starts from a code cache. Every other command is an ordinary module, and so is `check --report`, which
 * would double the size of the script. The installed command is CommonJS, so `check` does not start Node's loader of ES modules.
 */
import { runCached } from './code-cache.ts';

// Node 22.1 and newer can cache ordinary modules too.
const enableCompileCache = (): void =>
  (process.getBuiltinModule('node:module') as { readonly enableCompileCache?: () => void }).enableCompileCache?.();

const [command, ...words] = process.argv.slice(2);
/** `--report`, or what may be the module or package of a custom checker. */
const needsModules = /^--report|\.[cm]?[jt]s$|^(--checker=|-\w*c)?(@|ordeal-)/i;
if (command === 'check' && !words.some(word => needsModules.test(word))) {
  // The flags and the model decide which functions run.
  const usage = words.filter((word, at) => word.startsWith('-') || /^(-m|--model)$/.test(words[at - 1] ?? ''));
  runCached(new URL('chunks/check-script.js', import.meta.url), usage.map(word => word.split('=')[0]).join(' '));
} else {
  enableCompileCache();
  void import('./main.ts');
}
