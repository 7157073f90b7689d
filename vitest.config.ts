import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

const source = fileURLToPath(new URL('src', import.meta.url));

export default defineConfig({
  // As in tsconfig.json: examples import the package by its name.
  resolve: {
    alias: [
      { find: /^ordeal$/, replacement: `${source}/index.ts` },
      { find: /^ordeal\/(vitest|fast-check)$/, replacement: `${source}/$1.ts` },
    ],
  },
  test: {
    testTimeout: 60_000,
    hookTimeout: 60_000,
    // Two cores are what a CI machine has.
    maxWorkers: 2,
    projects: [
      {
        extends: true,
        test: {
          name: 'unit',
          include: ['test/**/*.test.ts'],
          exclude: ['test/promises/**', 'test/docker/**', 'test/page/**'],
          isolate: false,
          setupFiles: ['test/forget-secrets.ts'],
          sequence: { groupOrder: 0 },
        },
      },
      {
        extends: true,
        // Whole runs of whole clusters: afterwards and one file at a time, so that nothing starves them.
        test: {
          name: 'promises',
          include: ['test/promises/*.test.ts'],
          testTimeout: 180_000,
          fileParallelism: false,
          maxConcurrency: 3,
          sequence: { groupOrder: 1 },
        },
      },
      {
        extends: true,
        // Needs a Docker Engine; not part of `npm test`. Clusters mostly wait, so two of them do not starve each other.
        test: {
          name: 'docker',
          include: ['test/docker/**/*.test.ts'],
          testTimeout: 180_000,
          hookTimeout: 180_000,
          sequence: { groupOrder: 2 },
        },
      },
      {
        extends: true,
        // Needs Chromium; not part of `npm test`.
        test: {
          name: 'page',
          include: ['test/page/**/*.test.ts'],
          testTimeout: 120_000,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
