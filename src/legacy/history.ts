/** Adds to a history of format 1 what later formats store. */
import { columnsOf } from '../history/columns/columns.ts';
import type { History } from '../history/history.ts';
import { deriveErrorCodes } from './history-errors.ts';

/** For a history that was just read: its columns are changed in place. */
export function upgradeHistory(history: History): History {
  if (history.header.ordeal !== 1) return history;
  deriveErrorCodes(columnsOf(history.operations));
  return history;
}
