// Crashes in the way that its first argument names. The second is a key.
import assert from 'node:assert';
import { readFileSync } from 'node:fs';

function apply(how, key) {
  if (how === 'assert') assert.strictEqual(key.length, 0);
  if (how === 'library') readFileSync(key);
  if (how === 'other') return [key].map(compact);
  return process.missing[key];
}

async function compact(key) {
  return process.missing[key];
}

apply(...process.argv.slice(2));
