/** A report of what a release left behind closes as it did with that release, however the invocation had ended. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { reportsOf } from './endings.mjs';
import { readJson, recorded, releasesWith, repository } from './releases.ts';

describe.each(releasesWith('endings.json'))('as with %s', release => {
  test.each(Object.entries(readJson(recorded(release, 'endings.json'))))('%s', (path, expected) => {
    const folders = { inputs: join(import.meta.dirname, 'inputs'), output: join(import.meta.dirname, path) };
    expect(reportsOf(join(repository, 'dist/ordeal.js'), folders)).toEqual(expected);
  });
});
