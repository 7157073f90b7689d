/** Runs commands of ordeal, a few at a time, and saves each result so that a later invocation goes on where this one stopped. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';

export const root = join(import.meta.dirname, '../..');

export function stepsIn(out, { parallel, signal }) {
  const waiting = [];
  let running = 0;

  async function inTurn(task) {
    if (running < parallel) running++;
    else await new Promise(resolve => waiting.push(resolve));
    try {
      return await task();
    } finally {
      if (waiting.length > 0) waiting.shift()();
      else running--;
    }
  }

  /** Runs in the folder `name`, with `configuration` as its ordeal.yaml. Null if the time ran out first. */
  return async function step(name, words, configuration) {
    const cwd = join(out, name);
    const file = join(cwd, 'step.json');
    if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8'));
    return await inTurn(async () => {
      if (signal.aborted) return null;
      rmSync(cwd, { recursive: true, force: true });
      mkdirSync(cwd, { recursive: true });
      if (configuration) writeFileSync(join(cwd, 'ordeal.yaml'), JSON.stringify(configuration));
      const log = { file: join(cwd, 'output.txt'), append: true };
      const options = { cwd, stdout: log, stderr: log, reject: false };
      const ending = { cancelSignal: signal, killSignal: 'SIGINT', forceKillAfterDelay: 60_000 };
      const ended = await execa(process.execPath, [join(root, 'dist/ordeal.cjs'), ...words], { ...options, ...ending });
      if (ended.isCanceled || ended.exitCode === 130) return null;
      const result = { exit: ended.exitCode, seconds: Math.round(ended.durationMs / 1000), load: loadavg()[0] };
      writeFileSync(file, JSON.stringify(result));
      console.error(name, JSON.stringify(result));
      return result;
    });
  };
}

export function filesIn(folder) {
  return existsSync(folder) ? readdirSync(folder) : [];
}

/** `4 of 5`, of the steps that ran. */
export function share(results, exit) {
  const ended = results.filter(Boolean);
  return `${ended.filter(each => each.exit === exit).length} of ${ended.length}`;
}
