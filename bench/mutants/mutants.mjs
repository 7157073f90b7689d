/**
 * Mutants of the toy stores: Stryker's operators, and the deletion of one statement. A hash of each mutant's line decides its half,
 * so near-duplicates never end up on both sides. A hash of the mutant itself decides the order in which samples are taken.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { build } from 'esbuild';

export const stores = {
  raft: ['lin-kv', 'rw-kv'],
  gossip: ['g-set', 'broadcast', 'g-counter', 'pn-counter', 'lww-map'],
};

export const digest = (...parts) => createHash('sha1').update(parts.join('\0')).digest('hex').slice(0, 10);
const toyFolder = checkout => join(checkout, 'src/system/toy');

/** The planner was developed against the planted bugs, so no mutant may switch one on. */
const plantedSwitch = /bugs\.has|\b(acknowledgesEarly|incremental|isHalved|replaces|drops)\b/;
const plantedMethods = ['speculate', 'replaceBuckets'];
const diagnostics = /^(if \([^\n]*\) )?((this\.)?(options\.)?(log|observe\?\.)\(|assert\(|throw )/;

export async function generateMutants(checkout) {
  const { Instrumenter } = await import('@stryker-mutator/instrumenter');
  const instrumenter = new Instrumenter({ debug() {}, info() {}, isDebugEnabled: () => false });
  const mutants = [];
  for (const store of Object.keys(stores)) {
    for (const name of readdirSync(join(toyFolder(checkout), store)).filter(each => each !== `${store}.ts`)) {
      const file = `${store}/${name}`;
      const content = readFileSync(join(toyFolder(checkout), file), 'utf8');
      for (const { start, end, replacement } of await editsOf(content, instrumenter)) {
        const place = `${file}:${content.slice(0, start).split('\n').length}`;
        const id = digest(file, start, end, replacement);
        mutants.push({ id, store, file, place, start, end, original: content.slice(start, end), replacement });
      }
    }
  }
  return mutants;
}

export function halfOf(mutants, { half, split }) {
  return mutants
    .filter(({ place }) => (digest(split, place) < '8' ? 'tuning' : 'held-out') === half)
    .toSorted((one, other) => (digest(split, one.id) < digest(split, other.id) ? -1 : 1));
}

async function editsOf(content, instrumenter) {
  const edits = [];
  const textOf = ({ start, end }) => content.slice(start, end);
  const shouldIgnore = path => {
    if (isPlanted(path, textOf) || (path.isStatement() && diagnostics.test(textOf(path.node)))) return 'ignored';
    if (path.isExpressionStatement()) edits.push({ start: path.node.start, end: path.node.end, replacement: ';' });
    return undefined;
  };
  const options = { plugins: null, excludedMutations: ['StringLiteral'], ignorers: [{ shouldIgnore }] };
  const { mutants } = await instrumenter.instrument([{ name: 'store.ts', content, mutate: true }], options);
  const lineStarts = [0, ...Array.from(content.matchAll(/\n/g), ({ index }) => index + 1)];
  const offset = ({ line, column }) => lineStarts[line] + column;
  for (const { location, replacement, mutatorName } of mutants.filter(({ status }) => status !== 'Ignored')) {
    const needsParentheses = ['LogicalOperator', 'ArithmeticOperator'].includes(mutatorName);
    const text = needsParentheses ? `(${replacement})` : replacement;
    edits.push({ start: offset(location.start), end: offset(location.end), replacement: text });
  }
  return edits;
}

function isPlanted(path, textOf) {
  if (path.isClassMethod()) return plantedMethods.includes(path.node.key.name);
  if (path.key === 'test' || path.isLogicalExpression() || path.isUnaryExpression())
    return plantedSwitch.test(textOf(path.node));
  const condition = path.key === 'consequent' ? textOf(path.parent.test) : '';
  return plantedSwitch.test(condition.replaceAll(/![\w.]+/g, ''));
}

const entry = `export { RaftStore } from './raft/raft-store.ts'; export { replicaFor } from './gossip/gossip-node.ts';`;
const mostIterations = 1e6;

/** The code of the stores with one mutation. A loop that never ends throws; call `refuel` before each step. */
export async function compileMutant(checkout, { file, start, end, replacement }) {
  const setup = ({ onLoad }) =>
    onLoad({ filter: /system.toy./ }, ({ path }) => {
      const text = readFileSync(path, 'utf8');
      const mutated = file && path.endsWith(file) ? text.slice(0, start) + replacement + text.slice(end) : text;
      return { loader: 'ts', contents: mutated.replaceAll(/\bwhile \(|\bfor \(let [^;]*; /g, '$&burn(), ') };
    });
  const { outputFiles } = await build({
    stdin: { contents: entry, resolveDir: toyFolder(checkout) },
    bundle: true,
    write: false,
    globalName: 'code',
    logLevel: 'silent',
    plugins: [{ name: 'mutation', setup }],
  });
  let iterations = 0;
  const burn = () => {
    if (++iterations > mostIterations) throw new Error('endless loop');
  };
  const code = runInThisContext(`burn => { ${outputFiles[0].text}; return code; }`)(burn);
  return { ...code, refuel: () => (iterations = 0) };
}
