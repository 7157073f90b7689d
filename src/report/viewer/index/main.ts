/**
 * The page of many runs. Its panels are in the order in which a reader asks: how was last night, what is new, where,
 * since when, what was left out, and everything else.
 */
import { decodeIndex } from '../../page/decode.ts';
import { openPage } from '../parts/open-page.ts';
import { bindShortcuts } from '../parts/shortcuts.ts';
import { banner } from './banner/banner.ts';
import { filterBar } from './filter-bar/filter-bar.ts';
import { findings } from './findings/findings.ts';
import { gaps } from './gaps/gaps.ts';
import { grid } from './grid/grid.ts';
import { shortcuts } from './keys.ts';
import type { Context, CreatePanel } from './panel.ts';
import { shownRuns } from './shown.ts';
import { createState } from './state.ts';
import { table } from './table/table.ts';
import { trends } from './trends/trends.ts';
import { versions } from './versions/versions.ts';

const panels: readonly CreatePanel[] = [banner, findings, filterBar, grid, trends, versions, gaps, table];

openPage(async (payload, main) => {
  const data = await decodeIndex(payload);
  const state = createState();
  const context: Context = { data, state, shown: shownRuns(data, state) };
  main.classList.add('index');
  main.replaceChildren(...panels.map(create => create(context)).filter(panel => panel !== null));
  bindShortcuts(shortcuts, context);
  return state;
});
