/**
 * The command line takes workloads, checkers and systems from a module, and a saved plan finds them again or says why not.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { transformSync } from 'esbuild';
import { describe, expect, test } from 'vitest';
import { mentioning, withSnapshot } from '../messages.ts';
import { Workplace } from './ordeal.ts';

const example = fileURLToPath(new URL('../../examples/max-register/', import.meta.url));
const library = pathToFileURL(fileURLToPath(new URL('../../dist/index.js', import.meta.url))).href;

/** The example as JavaScript, which every version of Node reads. */
function compileExample(workplace: Workplace): void {
  const read = (file: string): string => readFileSync(join(example, file), 'utf8');
  const { code } = transformSync(read('max-register.ts'), { loader: 'ts' });
  writeFileSync(join(workplace.out, 'mine.mjs'), code.replace(/(["'])ordeal\1/, JSON.stringify(library)));
  writeFileSync(join(workplace.out, 'ordeal.yaml'), read('ordeal.yaml').replaceAll('max-register.ts', 'mine.mjs'));
  writeFileSync(join(workplace.out, 'restart.yaml'), read('restart.yaml'));
}

const flags = ['run', 'ordeal.yaml'];
const repeat = ['run', '--plan', 'latest/plan.json'];

describe("a module of the user's own", () => {
  test('is run and judged, and its plan can be run again; when it is gone, or exports something else, it is named', async () => {
    using workplace = new Workplace();
    compileExample(workplace);
    for (const command of [flags, repeat]) {
      const { exit, stdout, stderr } = await workplace.ordeal(...command);
      expect(exit, stdout + stderr).toBe(1);
      expect(stdout).toMatch(/✗ linearizable: .*\n {2}✗ never-shrinks: process \d+ read \d+, and later only \d+/);
    }

    renameSync(join(workplace.out, 'mine.mjs'), join(workplace.out, 'moved.mjs'));
    const gone = await workplace.ordeal(...repeat);
    expect([gone.exit, gone.stderr]).toEqual([64, mentioning('CANNOT_IMPORT:', 'mine.mjs')]);
    writeFileSync(join(workplace.out, 'mine.mjs'), 'export const other = 1;\n');
    const other = await workplace.ordeal(...repeat);
    expect([other.exit, other.stderr]).toEqual([64, mentioning('mine.mjs', 'system', '"memory-store"')]);
  });

  test('that starts a run when it is imported is refused', async () => {
    using workplace = new Workplace();
    compileExample(workplace);
    const script = `import { planRun, runAndJudge } from ${JSON.stringify(library)};\nawait runAndJudge(await planRun({}));\n`;
    writeFileSync(join(workplace.out, 'script.mjs'), script);
    const { exit, stderr } = await workplace.ordeal('run', '--workload', 'script.mjs');
    expect([exit, withSnapshot(stderr)]).toEqual([64, mentioning('CANNOT_IMPORT:', 'script.mjs')]);
  });
});
