/**
 * Writes recorded.json: what the programs print when they crash. Each is built twice, in different folders and with its lines moved, and
 * run with different keys. Needs Go, Rust, a JDK, g++ and Python 3.11.
 */
import { execSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';

const programs = [
  ['go', 'store.go', 'go build store.go', './store', 'panic nil index logged fatal deadlock other'],
  ['rust', 'store.rs', 'rustc -g store.rs', 'env RUST_BACKTRACE=1 ./store', 'panic unwrap assert other'],
  ['rust-plain', 'store.rs', 'rustc store.rs', 'env RUST_BACKTRACE=0 ./store', 'panic unwrap'],
  ['jvm', 'Store.java', 'javac Store.java', 'java Store', 'throw index cause logged other'],
  ['c', 'store.cc', 'g++ -rdynamic -o store store.cc', './store', 'assert throw silent trace other'],
  ['sanitizer', 'store.cc', 'g++ -g -fsanitize=address -o store store.cc', './store', 'freed silent'],
  ['python', 'store.py', 'true', 'python3 store.py', 'assert key library native group other'],
  ['node', 'store.mjs', 'true', 'node store.mjs', 'assert library type other'],
];

const recorded = {};
for (const [name, file, build, command, ways] of programs) {
  for (const key of ['apple', 'blackberry-7']) {
    const cwd = mkdtempSync(join(tmpdir(), 'build-'));
    const source = readFileSync(join(import.meta.dirname, 'programs', file), 'utf8');
    writeFileSync(join(cwd, file), '\n'.repeat(key.length) + source);
    execSync(build, { cwd });
    const [program, ...words] = command.split(' ');
    for (const way of ways.split(' ')) {
      const { status, signal, stderr } = spawnSync(program, [...words, way, key], { cwd, encoding: 'utf8' });
      recorded[`${name} ${way}`] ??= [];
      recorded[`${name} ${way}`].push({ code: status, signal, output: stderr.replaceAll(homedir(), '/home/user') });
    }
    rmSync(cwd, { recursive: true });
  }
}
writeFileSync(join(import.meta.dirname, 'recorded.json'), `${JSON.stringify(recorded, null, 2)}\n`);
