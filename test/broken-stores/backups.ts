/** Gives a reference store backups, for workloads that need one to be restored. */
import type { FaultEvent, Invocation } from '../../src/history/event.ts';
import type { Reference } from './reference.ts';

export const backupAndRestore = [
  { beginMs: 100, endMs: 110, kind: 'backup', target: 'n1' },
  { beginMs: 250, endMs: 260, kind: 'restore', target: 'all' },
];

export function withBackups(reference: Reference) {
  const listeners: ((kind: string) => void)[] = [];
  const create: Reference['create'] = () => {
    let state = reference.create();
    const log: Invocation[] = [];
    let backup: Invocation[] = [];
    listeners.push(kind => {
      if (kind === 'backup') backup = [...log];
      if (kind !== 'restore') return;
      state = reference.create();
      for (const invocation of backup) state(invocation);
    });
    return invocation => {
      log.push(invocation);
      return state(invocation);
    };
  };
  const onFault = ({ phase, fault }: FaultEvent) => {
    if (phase === 'begin') for (const listener of listeners) listener(fault.kind);
  };
  return { ...reference, create, onFault };
}
