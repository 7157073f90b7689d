/**
 * The page of one run. Its panels are in the order in which a reader asks: what is the verdict, why, when, what else.
 *
 * A panel is a directory with its styles and a function from report and state to an element. Panels never import each other, and
 * modules touch the DOM only when called, so most can be tested without a browser.
 */
import { assertionsFunction } from '../../../history/own-tests/assertions.ts';
import { decodeReport } from '../../page/decode.ts';
import { element } from '../parts/dom.ts';
import { openPage } from '../parts/open-page.ts';
import { bindShortcuts } from '../parts/shortcuts.ts';
import { viewLink } from '../parts/state.ts';
import { hatchPattern } from './chart/hatch.ts';
import { convergence } from './convergence/convergence.ts';
import { counterexample } from './counterexample/counterexample.ts';
import { crashState } from './crash-state/crash-state.ts';
import { detail } from './detail/detail.ts';
import { errors } from './errors/errors.ts';
import { faults } from './faults/faults.ts';
import { files } from './files.ts';
import { anomalyOfCase } from './finding/cases.ts';
import { finding } from './finding/finding.ts';
import { shortcuts } from './keys.ts';
import { lanes } from './lanes/lanes.ts';
import { latency } from './latency/latency.ts';
import { latencyDistribution } from './latency-distribution/latency-distribution.ts';
import { logs } from './logs/logs.ts';
import { messages } from './messages/messages.ts';
import { neighbours } from './neighbours/neighbours.ts';
import { nodes } from './nodes/nodes.ts';
import type { Context, CreatePanel } from './panel.ts';
import { properties } from './properties.ts';
import { setup } from './setup/setup.ts';
import { staleness } from './staleness/staleness.ts';
import { createState, type State } from './state.ts';
import { table } from './table/table.ts';
import { throughput } from './throughput/throughput.ts';
import { timeline } from './timeline/timeline.ts';

const panels: readonly CreatePanel[] = [
  crashState,
  neighbours,
  counterexample,
  properties,
  timeline,
  nodes,
  errors,
  throughput,
  latency,
  faults,
  lanes,
  detail,
  convergence,
  staleness,
  latencyDistribution,
  messages,
  logs,
  table,
  files,
  setup,
];

/** A system whose tests run by themselves has no client that we know of. */
const ofClients: ReadonlySet<CreatePanel> = new Set([throughput, latency, lanes, detail, latencyDistribution, table]);

openPage(async (payload, main) => {
  const report = await decodeReport(payload);
  const state = createState(report.data, Math.max(0, anomalyOfCase(report, 0)));
  // A link from the audit page knows only the case.
  if (state.view.case > 0 && !location.hash.includes('anomaly='))
    state.set({ anomaly: Math.max(0, anomalyOfCase(report, state.view.case)) });
  const context: Context = { report, state };
  const hasClients = report.operations.functions.some(name => name !== assertionsFunction);
  const shown = panels
    .filter(create => hasClients || !ofClients.has(create))
    .map(create => create(context))
    .filter(panel => panel !== null);
  main.replaceChildren(finding(context), contents(shown, state), ...shown, hatchPattern());
  bindShortcuts(shortcuts, context);
  return state;
});

/** Links to the panels, below the verdict. */
function contents(shown: readonly HTMLElement[], state: State): HTMLElement {
  const links = shown.flatMap(({ id, firstElementChild: title }) =>
    title?.tagName === 'H2' ? [viewLink(state, { at: id }, title.firstChild?.textContent ?? '')] : [],
  );
  return element('nav', { class: 'contents flow screen-only', 'aria-label': 'on this page' }, ...links);
}
