/** Checks out one commit, builds it, and has the plan of the bug run on it. */
import { cpSync, existsSync, mkdirSync, readFileSync, realpathSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { present } from '../../base/assert.ts';
import { orElse } from '../../base/or-else.ts';
import type { Tally, Trial } from '../../orchestrator/bisect/bisection.ts';
import { writeJson } from '../../run/run-directory.ts';
import { runStep } from '../../runtime/git/step.ts';
import type { Worktree } from '../../runtime/git/worktree.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import type { Probed, ProbeRequest } from './probe.ts';

export interface Bench extends Pick<ProbeRequest, 'target' | 'flags'> {
  /** The first probe completes it. */
  sought: ProbeRequest['sought'];
  readonly repository: string;
  readonly worktree: Worktree;
  readonly build: string | undefined;
  readonly signal: AbortSignal;
  /** The commit that is ready in the worktree. */
  built?: string | undefined;
}

export async function tryCommit(trial: Trial, bench: Bench): Promise<Tally> {
  const { sought, flags, worktree, build, signal } = bench;
  const folder = join(worktree.path, relative(bench.repository, resolve()));
  const step = { folder, signal, environment: { ORDEAL_COMMIT: trial.commit } };
  const none = { shown: 0, clean: 0 };
  if (bench.built !== trial.commit) {
    worktree.checkOut(trial.commit);
    mkdirSync(folder, { recursive: true });
    const failure = build === undefined ? null : await runStep(['sh', '-ec', build], { ...step, cleansUp: false });
    bench.built = failure === null ? trial.commit : undefined;
    if (failure !== null) return { ...none, obstacle: `it does not build\n${failure}` };
  }
  using out = temporaryFolder('bisect-runs');
  const [file, result] = [join(out.path, 'request.json'), join(out.path, 'tally.json')];
  writeJson(file, { sought, trial, flags, target: targetIn(bench), out: out.path, result } satisfies ProbeRequest);
  const command = [process.execPath, present(process.argv[1]), 'bisect', file, '--probe', '--good', trial.commit];
  const failure = await runStep(command, { ...step, cleansUp: true });
  const { cause, ...tally }: Probed = orElse(() => JSON.parse(readFileSync(result, 'utf8')) as Probed, none);
  if (cause) bench.sought = { ...sought, cause, unexplained: undefined };
  return failure === null ? tally : { ...tally, obstacle: failure };
}

/** A commit from before the configuration gets today's. */
function targetIn({ target, repository, worktree }: Bench): string | undefined {
  if (target === undefined || !existsSync(target)) return target;
  const real = realpathSync(target);
  const inside = relative(repository, real);
  if (inside.startsWith('..')) return real;
  const copy = join(worktree.path, inside);
  if (!existsSync(copy)) cpSync(real, copy, { recursive: true });
  return copy;
}
