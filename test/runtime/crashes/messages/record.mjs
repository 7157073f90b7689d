/**
 * Writes recorded.json.gz: pairs of crashes that differ only after their first line, or in a quoted name. Each program takes a case, a
 * bug and a key, and each bug runs with two keys. It needs Go, Rust, a JDK, g++ and Python.
 */
import { execSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

const sources = {
  's.go': String.raw`package main
import ("errors"; "fmt"; "log"; "os"; "strings")
func main() {
  cause := fmt.Errorf("the %s of %q is corrupt", os.Args[2], os.Args[3])
  switch os.Args[1] {
  case "lines": panic(errors.Join(errors.New("apply failed"), cause))
  case "logged": log.Panic("apply failed\n\n", cause)
  case "fatal": log.Fatalf("apply failed\nthe %s is full", os.Args[2])
  case "long": panic(strings.Repeat("cannot apply the entry: ", 8) + cause.Error())
  case "again": defer func() { recover(); panic(cause) }(); panic("apply failed")
  }
}`,
  's.rs': String.raw`fn main() {
  let args: Vec<String> = std::env::args().collect();
  if args[1] == "lines" { panic!("apply failed\nin the {} of {:?}", args[2], args[3]) }
  eprintln!("Error: apply failed\n\nCaused by:\n    the {} of {:?}", args[2], args[3]);
  std::process::exit(1)
}`,
  'S.java': String.raw`class S {
  int term, index; static S entry;
  public static void main(String[] args) {
    if (args[0].equals("lines")) throw new IllegalStateException("apply failed\nin the " + args[1] + " of '" + args[2] + "'");
    System.out.println(args[1].equals("term") ? entry.term : entry.index);
  }
}`,
  's.cc': String.raw`#include <stdexcept>
int main(int, char **args) { throw std::runtime_error(std::string("apply failed\nin the ") + args[2]); }`,
  's.py': String.raw`import sys
case, bug, key = sys.argv[1:]
entry, state = None, {}
if case == 'lines': raise ValueError(f'apply failed\nin the {bug} of {key!r}')
if case == 'attribute': (lambda: entry.term if bug == 'term' else entry.index)()
if case == 'data' and bug == 'term': state[key]
state['term'] if bug == 'term' else state['index']`,
  's.cjs': String.raw`const [how, bug, key] = process.argv.slice(2);
const state = {}, events = new (require('node:events'))();
const read = [() => bug === 'term' ? state.entry.term : state.entry.index][0];
if (how === 'lines') throw new Error('apply failed\nin the ' + bug + ' of ' + JSON.stringify(key));
if (how === 'aggregate') throw new AggregateError([new Error('in the ' + bug)], 'apply failed');
if (how === 'logged') process.on('uncaughtException', error => { console.error(error); process.exit(1); });
if (how === 'listener' || how === 'logged') events.on('data', read).emit('data');
if (how === 'immediate') setImmediate(read);
if (how === 'cause') try { events.on('data', read).emit('data'); } catch (cause) { throw new Error('apply failed', { cause }); }
if (how === 'digits') setTimeout(() => bug === 'term' ? state.entry.crc32 : state.entry.sha1);
if (how === 'data') setTimeout(() => bug === 'term' ? state.entry[key] : state.entry.index);
if (how === 'destructure') if (bug === 'term') { const { term } = state.entry; } else { const { index } = state.entry; }`,
};
const groups = {
  go: ['./go', 'lines logged fatal long again'],
  rust: ['RUST_BACKTRACE=0 ./rust', 'lines returned'],
  'rust backtrace': ['RUST_BACKTRACE=1 ./rust', 'lines'],
  jvm: ['java S', 'lines field'],
  c: ['./c', 'lines'],
  python: ['python3 s.py', 'lines attribute literal data'],
  node: ['node s.cjs', 'lines aggregate logged listener immediate cause digits data destructure'],
};

const cwd = mkdtempSync(join(tmpdir(), 'crashes-'));
for (const [file, source] of Object.entries(sources)) writeFileSync(join(cwd, file), source);
execSync('go build -o go s.go && rustc -o rust s.rs && javac S.java && g++ -o c s.cc', { cwd, stdio: 'inherit' });

function crash(command) {
  const { status, signal, stdout } = spawnSync('sh', ['-c', `ulimit -c 0; exec env ${command} 2>&1`], { cwd });
  return { code: status, signal, output: String(stdout).replaceAll(cwd, '/app') };
}

const recorded = {};
for (const [group, [command, names]] of Object.entries(groups))
  for (const name of names.split(' '))
    recorded[`${group}: ${name}`] = ['term', 'index'].map(bug =>
      ['apple', 'k27'].map(key => crash(`${command} ${name} ${bug} ${key}`)),
    );
writeFileSync(join(import.meta.dirname, 'recorded.json.gz'), gzipSync(JSON.stringify(recorded)));
rmSync(cwd, { recursive: true });
