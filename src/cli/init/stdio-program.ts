/**
 * Finds a program in a folder that speaks the Maelstrom protocol: its text, or its compiled code, has the answer to the first
 * message, `init_ok`. The other words of the protocol in it tell which workload it is for.
 */
import { accessSync, constants, readdirSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { shellWord } from '../../base/text.ts';
import { exchanges } from '../../workloads/catalogue.ts';
import type { Exchange } from '../../workloads/shared/maelstrom.ts';
import { type FoundSystem, inYaml } from './found-system.ts';

const interpreters: Readonly<Record<string, string>> = {
  '.py': 'python3',
  '.js': 'node',
  '.mjs': 'node',
  '.cjs': 'node',
  '.rb': 'ruby',
};

/** Null when there is no such program. */
export function stdioProgram(folder: string): FoundSystem | null {
  const programs = readdirSync(folder, { withFileTypes: true })
    .filter(entry => entry.isFile())
    .flatMap(({ name }) => programIn(folder, name) ?? [])
    .filter(({ content }) => content.includes('init_ok'));
  const [first, ...others] = programs;
  if (!first) return null;
  const also = others.length === 0 ? '' : ` (as do ${others.map(({ name }) => name).join(', ')})`;
  return {
    found: `${first.name} speaks the Maelstrom protocol${also}`,
    system: `bin: ${inYaml(first.command)}  # one process per node; paths are relative to the working directory\n`,
    isVolatile: true,
    workload: workloadIn(first.content),
  };
}

interface Program {
  readonly name: string;
  readonly command: string;
  readonly content: string;
}

function programIn(folder: string, name: string): Program | null {
  const path = join(folder, name);
  const interpreter = interpreters[extname(name)];
  if (interpreter === undefined && !isExecutable(path)) return null;
  const content = readFileSync(path, 'latin1');
  if (interpreter !== undefined) return { name, command: `${interpreter} ${shellWord(name)}`, content };
  // Source code may be marked as executable, too.
  const starts = content.startsWith('#!') || content.includes('\0');
  return starts ? { name, command: shellWord(`./${name}`), content } : null;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** The workload with the most operations of which all fields and answers are mentioned. */
function workloadIn(content: string): string {
  const candidates = Object.entries(exchanges)
    .map(([name, operations]) => ({ name, words: Object.entries(operations).flatMap(wordsOf) }))
    .filter(({ words }) => words.every(word => content.includes(word)))
    .toSorted((left, right) => right.words.length - left.words.length);
  return candidates[0]?.name ?? 'lin-kv';
}

function wordsOf([f, exchange]: readonly [string, Exchange]): readonly string[] {
  return [`${f}_ok`, 'type', ...Object.keys(exchange.fields?.({ f, key: '', value: [] }) ?? {})];
}
