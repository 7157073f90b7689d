/** Where the user's private state is kept, which outlives run directories and is never passed around with them. */
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

export function stateFolder(name: string): string {
  return resolve(process.env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state'), 'ordeal', name);
}
