/** Checks that the reference is current, links resolve and examples work: `npm run docs:check`, after a build. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { exampleProblems } from './examples.mjs';
import { filesIn, read } from './files.mjs';
import { referencePages } from './reference/reference.mjs';

const pages = [
  ...readdirSync('.').filter(name => name.endsWith('.md')),
  ...['docs', 'examples'].flatMap(directory => filesIn(directory, /\.md$/)),
];
const written = pages.filter(path => !path.startsWith('docs/reference/'));
const problems = [...(await stalePages()), ...brokenLinks(), ...brokenMentions(), ...exampleProblems(written)];
for (const problem of problems) console.error(problem);
console.log(`Checked ${pages.length} pages: ${problems.length} problems.`);
if (problems.length > 0) process.exitCode = 1;

async function stalePages() {
  const expected = await referencePages();
  return [...new Set([...expected.keys(), ...filesIn('docs/reference', /\.md$/)])]
    .filter(path => !existsSync(path) || read(path) !== expected.get(path))
    .map(path => `${path} is stale; run npm run docs`);
}

/** Local files and anchors. External URLs are not fetched. */
function brokenLinks() {
  const modules = './scripts/docs/node_modules';
  const plugins = ['remark-gfm/index.js', 'remark-validate-links/index.js=repository:false'];
  const flags = ['--quiet', '--frail', '--no-stdout', ...plugins.flatMap(name => ['--use', `${modules}/${name}`])];
  const { status, stderr, error } = spawnSync(`${modules}/.bin/remark`, [...pages, ...flags], { encoding: 'utf8' });
  return status === 0 ? [] : [error?.message ?? stderr];
}

/** Pages that messages and comments refer to. */
function brokenMentions() {
  const directories = ['src', 'bench', 'examples', 'nemesis', '.github'];
  const files = ['action.yml', ...directories.flatMap(directory => filesIn(directory, /\.(ts|mjs|ya?ml|py|go|sh)$/))];
  return files.flatMap(file =>
    (read(file).match(/(?<![\w/])docs\/[\w/.-]+\.(md|json)\b/g) ?? [])
      .filter(path => !existsSync(path))
      .map(path => `${file} refers to ${path}, which does not exist`),
  );
}
