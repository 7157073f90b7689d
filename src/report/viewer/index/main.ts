/**
 * The page of many runs. Its panels are in the order in which a reader asks: how was last night, what is new, where,
 * since when, what was left out, and everything else.
 */
import { decodeIndex } from '../../page/decode.ts';
import { openPage } from '../parts/open-page.ts';
import { bindShortcuts, type Shortcut } from '../parts/shortcuts.ts';
import { sharedState } from '../parts/state.ts';
import { toggleTheme } from '../parts/theme.ts';
import { audit } from './audit/audit.ts';
import { banner } from './banner/banner.ts';
import { filterBar } from './filter-bar/filter-bar.ts';
import { findings } from './findings/findings.ts';
import { gaps } from './gaps/gaps.ts';
import { grid } from './grid/grid.ts';
import type { Context, CreatePanel } from './panel.ts';
import { shownRuns } from './shown.ts';
import { first, unfiltered } from './state.ts';
import { table } from './table/table.ts';
import { trends } from './trends/trends.ts';
import { versions } from './versions/versions.ts';

const panels: readonly CreatePanel[] = [banner, audit, findings, filterBar, grid, trends, versions, gaps, table];

/** Everything that the mouse can do has a key; `?` lists them. */
const shortcuts: readonly Shortcut<Context>[] = [
  { keys: ['1'], does: 'findings', act: ({ state }) => state.set({ at: 'findings' }) },
  { keys: ['2'], does: 'results by night', act: ({ state }) => state.set({ at: 'grid' }) },
  { keys: ['3'], does: 'trends', act: ({ state }) => state.set({ at: 'trends' }) },
  { keys: ['4'], does: 'all runs', act: ({ state }) => state.set({ at: 'runs' }) },
  {
    keys: ['g'],
    does: 'focus the results grid',
    act: () => document.querySelector<HTMLElement>('.cell[tabindex="0"]')?.focus(),
  },
  { keys: ['←', '↑', '→', '↓'], does: 'move between cells; Enter opens one' },
  { keys: ['/'], does: 'search the runs', act: () => document.querySelector<HTMLElement>('#filter-text')?.focus() },
  { keys: ['x'], does: 'clear all filters', act: ({ state }) => state.set(unfiltered) },
  { keys: ['d'], does: 'toggle the dark theme', act: toggleTheme },
  { keys: ['Escape'], does: 'close the open run or cell', act: ({ state }) => state.set({ cell: '', run: '' }) },
];

openPage(async (payload, main) => {
  const data = await decodeIndex(payload);
  const state = sharedState({ first });
  const context: Context = { data, state, shown: shownRuns(data, state) };
  main.classList.add('index');
  main.replaceChildren(...panels.map(create => create(context)).filter(panel => panel !== null));
  bindShortcuts(shortcuts, context);
  return state;
});
