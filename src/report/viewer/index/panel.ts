/**
 * A panel answers one question about many runs. Each has a folder of its own beside this file; `main.ts` has the list.
 */
import type { IndexData } from '../../many-runs/data.ts';
import type { State } from './state.ts';

export interface Context {
  readonly data: IndexData;
  readonly state: State;
  /** The runs that pass the filters, in order of time. */
  shown(): IndexData['runs'];
}

/** Returns null when the index has nothing to show in this panel. */
export type CreatePanel = (context: Context) => HTMLElement | null;

/**
 * The element id of a finding or a trend. It depends on the name only, so a link still works when the index has grown.
 */
export function placeName(kind: 'finding' | 'trend', name: string): string {
  return `${kind}-${name.replaceAll(/\W+/g, '-')}`;
}

/** Shows these runs in the table. */
export function showRuns(state: State, wanted: Parameters<State['set']>[0]): void {
  state.set({ ...wanted, at: 'runs' });
}
