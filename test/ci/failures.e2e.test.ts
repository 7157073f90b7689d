/** A step of CI that fails says why, in the summary at the end of `.ci/run`. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';

const ci = join(import.meta.dirname, '../../.ci');
const textOf = name => readFileSync(join(ci, name), 'utf8');

/** Runs `commands` as `.ci/run` would. They can start `./script`, which begins like the other scripts. Returns the summary. */
function summaryOf(script, commands = 'step name ./script') {
  using place = new Workplace();
  const start = `#!/usr/bin/env bash\nset -euo pipefail\n. ${ci}/expect.sh\n. ${ci}/namespaces.sh`;
  writeFileSync(join(place.out, 'script'), `${start}\n${script}\n`, { mode: 0o755 });
  const run = `set -uo pipefail; touch failures\n. ${ci}/steps.sh\n${commands}`;
  const { stdout } = spawnSync('bash', ['-c', `${run}\necho "$passed passed, $failed failed"`], {
    cwd: place.out,
    env: { ...process.env, scratch: place.out },
    encoding: 'utf8',
  });
  return readFileSync(join(place.out, 'failures'), 'utf8') + stdout.trimEnd().split('\n').at(-1);
}

const failures = [
  ['a command without output', 'test -s no-such-file', /test -s no-such-file \(exit code 1\)\n {2}at main \(.*:\d+\)/],
  ['one in a function whose output is discarded', 'f() { false; echo; }; f >/dev/null', /FAILED: false.*\n {2}at f /],
  ['one whose output is captured', 'value=$(grep -q x /dev/null)', /FAILED: grep -q x/],
  ['a timeout', 'timeout 0.01 sleep 5', /timeout 0.01 sleep 5 \(exit code 124, timed out\)/],
  ['an engine that does not respond', 'timeout() { return 124; }; on 1 load >/dev/null', /docker load on engine 1/],
  ['a complaint without a log', 'complain "the reason" "$scratch/log"', /FAILED: the reason/],
  ['a container that is left behind', 'none "left behind" echo 0123abcd', /left behind: 0123abcd/],
  ['a list that cannot be made', 'none "left behind" false', /FAILED: false \(exit code 1\)/],
  ['a wait without a log', 'sleep() { SECONDS=999; }; eventually false', /waited in vain for: false/],
  ['another verdict', 'expect pass sh -c "echo $((6 * 7)); exit 2"', /expected pass, got exit code 2.*\n.*\n42\n/],
  ['missing output', 'expect pass echo one; logged two', /the output lacks: two\n.*\none\n/],
  ['unwanted output', 'expect pass echo one; not_logged one', /the output has: one/],
];

test.each(failures)('%s is named, however much is printed afterwards', (_, script, reason) => {
  const goesOn = 'cases() { seq 100; ./script; local status=$?; seq 1000; return $status; }';
  const summary = summaryOf(script, `${goesOn}; in_background cases; step name finished cases`);
  expect(summary).toMatch(reason);
  expect(summary).toMatch(/0 passed, 1 failed$/);
  expect(summary.split('\n').length).toBeLessThan(300);
});

test('failures that a script expects are not reported', () => {
  const script = 'expect fail false; not_logged x; none x true; false || true; if false; then :; fi; eventually true';
  expect(summaryOf(script, 'step name eval "./script 2>>failures"')).toBe('1 passed, 0 failed');
});

test('a step that prints nothing is named with its command and its exit code', () => {
  expect(summaryOf('exit 3')).toContain('name (./script, exit code 3)');
});

test('the last line of a step is in the summary', () => {
  expect(summaryOf('seq 50000; exit 1')).toContain('\n50000\n');
});

test('a background step that was killed fails', () => {
  const summary = summaryOf('', 'job() { kill -KILL $BASHPID; }; in_background job; step name finished job');
  expect(summary).toMatch(/was killed.*0 passed, 1 failed$/s);
});

test('a background step is reported while the next one in its queue runs', () => {
  const jobs = 'first() { :; }; second() { timeout 30 sh -c "until [ -e go ]; do sleep 0.05; done"; }';
  const run = 'in_background first second; step one finished first; touch go; step two finished second';
  expect(summaryOf('', `${jobs}; ${run}`)).toBe('2 passed, 0 failed');
});

test('every script that stops at a failed command reports it', () => {
  const stopping = readdirSync(ci).filter(name => /^set -e/m.test(textOf(name)));
  expect(stopping).toContain('hosts');
  expect(stopping.filter(name => !/^\. .*\/(failures|expect|namespaces)\.sh/m.test(textOf(name)))).toEqual([]);
});
