/**
 * Backups and restores in a history. Both are recorded as faults, and a restore uses the backup that began last before it.
 */
import type { FaultWindow, History } from './history.ts';

export const backupKind = 'backup';
export const restoreKind = 'restore';

export interface Rollback {
  readonly backup: FaultWindow;
  readonly restore: FaultWindow;
}

/** In order, including those that failed. */
export function backupsAndRestores({ faults }: History): readonly FaultWindow[] {
  return faults
    .filter(({ fault }) => fault.kind === backupKind || fault.kind === restoreKind)
    .toSorted((left, right) => left.begin - right.begin);
}

/** Each restore with its backup. */
export function rollbacksIn(history: History): readonly Rollback[] {
  const windows = backupsAndRestores(history);
  return windows.flatMap((restore, index) => {
    const backup = windows.slice(0, index).findLast(({ fault }) => fault.kind === backupKind);
    return restore.fault.kind === restoreKind && backup ? [{ backup, restore }] : [];
  });
}
