/**
 * Executes commands with the package that is installed in the current folder, and writes the problems to a file.
 * They share this process, because loading ordeal takes far longer than a dry run.
 */
import { writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { filesIn, read } from './files.mjs';

const [commands, result] = process.argv.slice(2);
const subcommands = await Promise.all(
  filesIn('node_modules/ordeal/chunks', /\.js$/)
    .filter(path => /export ?\{[^}]*\bsubcommand\b/.test(read(path)))
    .map(async path => (await import(pathToFileURL(path).href)).subcommand.exitOverride()),
);

const problems = [];
for (const { place, name, words } of JSON.parse(commands)) {
  process.exitCode = 0;
  try {
    await subcommands.find(each => each.name() === name).parseAsync(words, { from: 'user' });
    if (process.exitCode !== 0) problems.push(`${place}: ordeal ${name} exited with ${process.exitCode}`);
  } catch (error) {
    problems.push(`${place}: ${error.message}`);
  }
}
writeFileSync(result, JSON.stringify(problems));
process.exit(0);
