/** The part of `ordeal init` that needs an engine: the user's consent, the observation, and the run that proves the result. */
import { mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { exitCode, OrdealError } from '../../base/errors.ts';
import { removeIfOwn, uniqueFolder } from '../../base/own-folder.ts';
import { hide } from '../../base/secrets/secrets.ts';
import { systemClock } from '../../base/time.ts';
import { planRun } from '../../config/plan/plan-run.ts';
import { parseRunFile } from '../../config/run-file.ts';
import { connectEngine } from '../../runtime/docker/engine/engine.ts';
import { attemptRun } from '../../session/session.ts';
import { onInterrupt } from '../interrupt.ts';
import { composeSystem, type FoundProject } from './compose-system.ts';
import { configurationName, type FoundSystem } from './found-system.ts';
import { type ObserveOptions, observe } from './observe.ts';

/** Asks only in a terminal, and only if there is an engine. */
export async function mayObserve({ files }: FoundProject): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stderr.isTTY || process.env['CI']) return false;
  if (!(await connectEngine(systemClock()).catch(() => null))) return false;
  // In the terminal's line mode, Ctrl-C ends the process as usual.
  const lines = createInterface({ input: process.stdin, terminal: false });
  process.stderr.write(
    `Start ${files.join(', ')} in temporary containers to find its nodes, ports and protocol? [y/N] `,
  );
  const { value = '' } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return /^\s*y(es)?\s*$/i.test(value);
}

export interface Trial {
  readonly project: FoundProject;
  /** Why the configuration did not pass its self-test. */
  readonly failure: Error | null;
}

/** The logs are kept if anything fails. */
export async function tryProject(guessed: FoundProject): Promise<Trial> {
  const onProgress = (sentence: string): void => void process.stderr.write(`${hide(sentence)}\n`);
  using interrupt = onInterrupt(() => onProgress('interrupted: removing the containers'));
  const { signal } = interrupt;
  const directory = uniqueFolder(join(tmpdir(), 'ordeal-init-')).path;
  mkdirSync(join(directory, 'nodes'));
  const options = { directory, clock: systemClock(), signal, onProgress };
  try {
    const project = await observe(guessed, options);
    const found = composeSystem(project);
    const failure = found.isTemplate ? null : await selfTest(found, options);
    signal.throwIfAborted();
    if (!failure) removeIfOwn(directory);
    return { project: { ...project, isProven: !found.isTemplate && !failure }, failure };
  } catch (cause) {
    if (!signal.aborted) throw cause;
    removeIfOwn(directory);
    throw new OrdealError('interrupted; nothing was written', {
      code: 'INTERRUPTED',
      exit: exitCode.interrupted,
      cause,
    });
  }
}

/** A short run without faults, on fresh containers that are started from the very text that is written. */
async function selfTest(
  { system }: FoundSystem,
  { directory, signal, onProgress }: ObserveOptions,
): Promise<Error | null> {
  onProgress('running the self-test');
  const text = `${system}nemesis: none\ntime-limit: 2s\n`;
  const { request } = parseRunFile(text, configurationName, { environment: process.env });
  const attempt = await attemptRun(await planRun(request), { out: directory, keep: 'failures', signal, onProgress });
  if (attempt.isClean || attempt.error) return attempt.error;
  return new OrdealError(`a run without faults did not pass: ${attempt.verdict.reasons[0] ?? attempt.got}`, {
    code: 'SELF_TEST_FAILED',
    exit: attempt.exit,
    hint: `npx ordeal report ${attempt.directory}`,
  });
}
