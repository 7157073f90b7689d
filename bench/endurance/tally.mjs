/**
 * The record of all endurance tests. Each run appends a line to `.ordeal/endurance.jsonl`, which Git ignores, so that a long
 * test can be resumed. `node bench/endurance/totals.mjs` adds the lines up.
 */
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const file = new URL('../../.ordeal/endurance.jsonl', import.meta.url);
const commit = execFileSync('git', ['rev-parse', '--short=8', 'HEAD'], {
  cwd: fileURLToPath(new URL('.', import.meta.url)),
  encoding: 'utf8',
}).trim();

/** `count` cases of `subject` were tried in `test`, and `problems` of them went wrong. Other fields are kept as details. */
export function addToTally({ test, subject, count, problems, ...details }) {
  const date = new Date().toISOString().slice(0, 10);
  mkdirSync(new URL('.', file), { recursive: true });
  appendFileSync(file, `${JSON.stringify({ test, subject, count, problems, date, commit, ...details })}\n`);
  console.log(`${test}, ${subject}: ${count} tried, ${problems} problems`);
  if (problems > 0 || count === 0) process.exitCode = 1;
}

export function readTally() {
  if (!existsSync(file)) return [];
  return readFileSync(file, 'utf8')
    .split('\n')
    .filter(Boolean)
    .map(line => JSON.parse(line));
}

/** How many cases the command line asks for. A test that tried none would look like one that found nothing. */
export function countIn(argument) {
  const count = Number(argument);
  if (Number.isInteger(count) && count > 0) return count;
  throw new Error(`the first argument must say how many to try, and "${argument}" does not`);
}

/** The number of the first case that no earlier go has tried, so that no case counts twice. */
export function nextCase(test, subject) {
  const earlier = readTally().filter(go => go.test === test && go.subject === subject);
  return Math.max(0, ...earlier.map(go => go.next));
}
