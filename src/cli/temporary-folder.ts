/** A folder in which a command keeps files until it ends, even if it ends by a second Ctrl-C. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { uniqueFolder } from '../base/own-folder.ts';

export function temporaryFolder(purpose: string): Disposable & { readonly path: string } {
  const folder = uniqueFolder(join(tmpdir(), `ordeal-${purpose}-`));
  const remove = (): void => folder[Symbol.dispose]();
  process.once('exit', remove);
  return {
    path: folder.path,
    [Symbol.dispose]() {
      process.off('exit', remove);
      remove();
    },
  };
}
