/** The names that scripts and configurations depend on: commands, flags, their choices, catalogues and schema keys. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const readJson = (...path) => JSON.parse(readFileSync(join(...path), 'utf8'));
const all = (text, pattern) => [...new Set(Array.from(text.matchAll(pattern), match => match[1]))];
const choicesIn = help => all(help, /choices:([^)]*)/g).flatMap(list => all(list, /"([^"]+)"/g));

export function namesOf(root) {
  const program = join(root, readJson(root, 'package.json').bin.ordeal);
  const ordeal = (...words) => execFileSync(process.execPath, [program, ...words], { encoding: 'utf8' });
  const names = {};
  for (const command of all(ordeal('--help'), /^ {2}(?!help)([a-z]+)(?: {2}| [[<]|\|)/gm)) {
    const help = ordeal(command, '--help');
    names[`ordeal ${command}`] = [
      ...all(help, /^ {2}((?:-\w, )?--[\w-]+)/gm).flatMap(flag => flag.split(', ')),
      ...choicesIn(help),
    ];
  }
  for (const topic of names['ordeal list'].filter(name => !name.startsWith('-'))) {
    names[`list ${topic}`] = all(ordeal('list', topic), /^([a-z][\w:-]*)(?: {2}|$)/gm);
  }
  for (const schema of ['ordeal.schema.json', 'result.schema.json']) {
    if (existsSync(join(root, 'docs', schema))) names[schema] = [...new Set(keysOf(readJson(root, 'docs', schema)))];
  }
  if (existsSync(join(root, 'action.yml'))) {
    names['action.yml'] = all(readFileSync(join(root, 'action.yml'), 'utf8').split(/^runs:/m)[0], /^ {2}([\w-]+):$/gm);
  }
  return names;
}

function keysOf(schema) {
  if (typeof schema !== 'object' || schema === null) return [];
  return [...Object.keys(schema.properties ?? {}), ...Object.values(schema).flatMap(keysOf)];
}
