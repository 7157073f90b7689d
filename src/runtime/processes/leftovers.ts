/**
 * Processes of runs whose harness and reaper were both killed, so that nothing ends them any more.
 *
 * Every child process carries the mark of its harness in its environment (`child.ts`). It is a leftover when that harness is
 * known to be dead. Other processes are never touched, except the daemons that nodes of this harness have left.
 *
 * How it can mislead: only Linux shows the environment of processes; elsewhere nothing is found. Nodes in a container end with
 * it, and are left alone until then, because nobody outside can tell whether their harness lives.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { childVariables } from './child.ts';
import { ownerOf, ownerState } from './owner.ts';
import { processStatus, processTree, sendSignal, signalGroup } from './process-group.ts';

export interface Leftover {
  readonly pid: number;
  readonly node: string;
  readonly command: string;
}

/** Null where the operating system does not show the environment of processes. */
export async function findLeftovers(
  isWanted = async (harness: string) => (await ownerState(harness)) === 'dead',
): Promise<readonly Leftover[] | null> {
  if (process.platform !== 'linux') return null;
  const found: Leftover[] = [];
  for (const name of readdirSync('/proc')) {
    const pid = Number(name);
    if (!Number.isInteger(pid)) continue;
    const environment = fields(pid, 'environ');
    const variable = (wanted: string): string | undefined =>
      environment.find(field => field.startsWith(`${wanted}=`))?.slice(wanted.length + 1);
    const node = variable(childVariables.name);
    if (node === undefined || !(await isWanted(variable(childVariables.harness) ?? ''))) continue;
    if ((await processStatus(pid)) !== 'dead') found.push({ pid, node, command: fields(pid, 'cmdline').join(' ') });
  }
  return found;
}

/** Sends SIGKILL to each process and to the group that it may lead. */
export function endLeftovers(leftovers: readonly Leftover[]): void {
  for (const { pid } of leftovers) {
    signalGroup(pid, 'SIGKILL');
    sendSignal(pid, 'SIGKILL');
  }
}

/** Kills what nodes of this name have started and is no descendant of this harness any more, in whichever of its runs. */
export async function endDaemons(name: string): Promise<void> {
  const marked = (await findLeftovers(async harness => harness === ownerOf(process.pid))) ?? [];
  const descendants = await processTree(process.pid);
  endLeftovers(marked.filter(({ pid, node }) => node === name && !descendants.includes(pid)));
}

/** Empty for a process that is gone, or that this user must not look at. */
function fields(pid: number, file: 'environ' | 'cmdline'): string[] {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8').split('\0').filter(Boolean);
  } catch {
    return [];
  }
}
