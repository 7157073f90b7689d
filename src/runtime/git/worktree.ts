/** A temporary git worktree with a bisection of its own. The user's files, index, branch and bisection stay as they are. */
import { existsSync, realpathSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { OrdealError } from '../../base/errors.ts';
import { git } from './git.ts';

export class Worktree implements Disposable {
  readonly path: string;
  private readonly repository: string;
  private readonly remove = (): void => void git(this.repository, ['worktree', 'remove', '-ff', this.path]);

  /** `parent` is an empty folder of this process. */
  constructor({ repository, parent }: Record<'repository' | 'parent', string>) {
    this.repository = repository;
    // A store may be named after its folder.
    this.path = join(realpathSync(parent), basename(repository));
    // Imports find the installed packages one level up, where no build changes them.
    const packages = [process.cwd(), repository].map(folder => join(folder, 'node_modules')).find(existsSync);
    if (packages !== undefined) symlinkSync(packages, join(parent, 'node_modules'), 'junction');
    process.prependOnceListener('exit', this.remove);
    required(repository, ['worktree', 'add', '--detach', '--no-checkout', this.path]);
  }

  /** Ignored files stay, so that builds are incremental. */
  checkOut(commit: string): void {
    required(this.path, ['checkout', '--force', '--detach', commit]);
    required(this.path, ['clean', '-ffd']);
    if (existsSync(join(this.path, '.gitmodules')))
      required(this.path, ['submodule', 'update', '--force', '--recursive']);
  }

  /** The commit and those of its ancestors that none of `good` has, the newest first. */
  between(good: readonly string[], commit: string): readonly string[] {
    const listed = required(this.path, ['rev-list', '--topo-order', commit, '--not', ...good]);
    return listed.split('\n').filter(Boolean);
  }

  /** What `git bisect` would test next. It starts afresh each time, because more runs may overturn a good commit. */
  next(bad: string, { good, skipped }: Record<'good' | 'skipped', readonly string[]>): string {
    required(this.path, ['bisect', 'start', '--no-checkout', bad, ...good, '--']);
    if (skipped.length > 0) git(this.path, ['bisect', 'skip', ...skipped]);
    return required(this.path, ['rev-parse', 'BISECT_HEAD']);
  }

  [Symbol.dispose](): void {
    process.off('exit', this.remove);
    this.remove();
  }
}

/** Errors: `CANNOT_BISECT`. */
export function required(folder: string, words: readonly string[]): string {
  const { isOk, output, error } = git(folder, words);
  if (isOk) return output;
  throw new OrdealError(`git ${words[0]} failed: ${error || output}`, {
    code: 'CANNOT_BISECT',
    hint: 'run this in a git repository that has the whole history',
  });
}
