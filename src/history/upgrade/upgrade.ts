/** Adds to a history of format 1 what later formats store. */
import { columnsOf } from '../columns/columns.ts';
import { isForeign } from '../event.ts';
import type { History } from '../history.ts';
import { deriveErrorCodes } from './error-codes.ts';
import { forgottenBy } from './fault-records.ts';

/** For a history that was just read: its columns are changed in place. */
export function upgradeHistory(history: History): History {
  if (history.header.ordeal !== 1) return history;
  deriveErrorCodes(columnsOf(history.operations));
  // Only 0.1.0 recorded runs without `answers`.
  if (isForeign(history.header) || history.header.answers) return history;
  const faults = history.faults.map(({ fault, ...window }) => ({
    ...window,
    fault: { forgets: forgottenBy(fault.kind), ...fault },
  }));
  return { ...history, faults };
}
