/**
 * One cluster for the runs of a mix, of a system that does not keep its clusters. Each run has a range of keys. The cluster is started in
 * the directory of the first, and stopped when the last has left; the others then get its files too, whole, so that the messages of
 * each can be replayed from the start.
 */
import { copyFileSync, existsSync, linkSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { present } from '../../base/assert.ts';
import { orElse } from '../../base/or-else.ts';
import { runDirectory } from '../../run/run-directory.ts';
import type { OpenSystem, System } from '../../system/system.ts';
import { keyRange } from '../pool/cluster-share.ts';

/** The systems are those of one cluster, which `forWorkload` lets serve all of them. All are opened before any is disposed of. */
export function onOneCluster(systems: readonly System[]): readonly System[] {
  const directories: string[] = [];
  const users = new Set<number>();
  let starting: Promise<OpenSystem> | undefined;
  async function leave(open: OpenSystem, at: number): Promise<void> {
    if (!users.delete(at) || users.size > 0) return;
    await open[Symbol.asyncDispose]();
    for (const to of directories.slice(1)) shareFiles({ from: present(directories[0]), to });
  }
  return systems.map((system, at) => ({
    ...system,
    async open(options) {
      directories.push(options.directory);
      users.add(at);
      starting ??= system.open(options);
      const open = await starting;
      const clients = await present(open.forWorkload?.(options));
      return { ...open, ...keyRange({ ...open, ...clients }, at), [Symbol.asyncDispose]: () => leave(open, at) };
    },
  }));
}

function shareFiles({ from, to }: { readonly from: string; readonly to: string }): void {
  const [source, target] = [runDirectory(from), runDirectory(to)];
  link(source.logs, target.logs);
  link(source.messages, target.messages);
  link(join(from, 'data'), join(to, 'data'));
}

/** Most runs pass and delete these files at once, so they are not copied where links are possible. */
function link(from: string, to: string): void {
  const found = statSync(from, { throwIfNoEntry: false });
  if (found?.isDirectory()) {
    mkdirSync(to, { recursive: true });
    for (const name of readdirSync(from)) link(join(from, name), join(to, name));
  } else if (found?.isFile()) {
    orElse(() => linkSync(from, to), undefined);
    if (!existsSync(to)) copyFileSync(from, to);
  }
}
