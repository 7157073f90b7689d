/** The process that `observeIn` starts. */
import { readJson, writeFiles } from './version.mjs';

// Each command adds its signal handlers.
process.setMaxListeners(0);
const folder = process.cwd();
const { module, version, input } = readJson('request.json');
const { observe } = await import(module);
writeFiles(folder, { 'results.json': await observe(version, input) });
process.exit(0);
