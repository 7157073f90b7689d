/** Where the source of a store is. */
import { existsSync } from 'node:fs';

/** From the folder of the project. A store without a folder of its own is in that of its first word: `redis-sentinel`. */
export function folderOf(store: string): string {
  const own = `src/stores/${store}/`;
  return existsSync(new URL(`../../${own}`, import.meta.url)) ? own : `src/stores/${store.replace(/-.*/, '')}/`;
}
