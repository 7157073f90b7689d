/**
 * The first screen: the verdict of last night, what is new, and how much was tested.
 */
import { countOf, showCount } from '../../../../base/text.ts';
import { showForeign, showStart } from '../../../format.ts';
import { countVerdicts, lastNightRuns } from '../../../many-runs/cells.ts';
import { type IndexData, undated } from '../../../many-runs/data.ts';
import { type NewsLine, newsLines } from '../../../many-runs/news.ts';
import { nextDay } from '../../../many-runs/night.ts';
import { outliers } from '../../../many-runs/trends.ts';
import { combinationName, headline, lastNightTitle, nightsWithout, plantedWords } from '../../../many-runs/words.ts';
import { verdictOfTone, verdicts } from '../../../verdicts.ts';
import { button, element } from '../../parts/dom.ts';
import { pageButtons } from '../../parts/page-buttons.ts';
import { viewLink } from '../../parts/state.ts';
import { type Context, placeName, showRuns } from '../panel.ts';
import { findingName } from '../shown.ts';
import { verdictMark } from '../verdict-mark.ts';
import { auditBanner } from './audit-banner.ts';

export function banner(context: Context): HTMLElement {
  const { data } = context;
  if (data.summary) return auditBanner(data.summary, data);
  const { nights, runs } = data;
  const verdict = data.verdict;
  const news = newsLines(data, outliers(data));
  const hasSeveral = nights.length > 1;
  const lastNight = { runs: lastNightRuns(data), title: lastNightTitle(data), night: hasSeveral ? nights.at(-1)! : '' };
  const missing = nightsWithout(data);
  return element(
    'header',
    { id: 'verdict', class: `banner ${verdicts[verdict].tone}` },
    element('p', { class: 'word' }, verdict.toUpperCase()),
    element('h1', {}, showForeign(headline(data), 300)),
    verdictChips(context, lastNight),
    // A nightly job that does not run reports no error.
    missing === 0
      ? null
      : element(
          'p',
          { class: 'complaint' },
          `No runs in the ${countOf(missing, 'night')} between then and this report.`,
        ),
    news.length === 0
      ? null
      : element('ul', { class: 'news plain-list' }, ...news.map(line => newsItem(line, context))),
    hasSeveral ? verdictChips(context, { runs, title: `All ${nights.length} nights`, night: '' }) : null,
    ...(data.scope ?? []).map(line => element('p', { class: 'scope' }, showForeign(line, 600))),
    element('p', { class: 'facts' }, facts(data)),
    element('p', { class: 'actions' }, ...pageButtons(data.markdown)),
  );
}

interface Chips {
  readonly runs: IndexData['runs'];
  readonly title: string;
  /** The night whose runs a click shows; "" for all nights. */
  readonly night: string;
}

/** A button for each verdict with the number of runs. A click shows these runs. */
function verdictChips({ data, state }: Context, { runs, title, night }: Chips): HTMLElement {
  const chips = countVerdicts(runs).map(({ verdict, count }) => {
    const { tone, meaning } = verdicts[verdict];
    const label = [verdictMark(verdict), `${showCount(count)} ${verdict}${plantedWords(data, runs, verdict)}`];
    return button(label, () => showRuns(state, { verdict, night }), { class: `chip ${tone}`, title: meaning });
  });
  return element(
    'p',
    { class: 'chips flow' },
    element('strong', { class: 'chips-title' }, title),
    element('span', { class: 'chips-count' }, `${countOf(runs.length, 'run')}:`),
    ...chips,
  );
}

/** Links to the finding or the trend that the line is about, and to the last run with the finding. */
function newsItem({ text, weight, finding, combination }: NewsLine, { data, state }: Context): HTMLElement {
  const words = showForeign(text, 500);
  const found = data.findings[finding ?? -1];
  const about = data.combinations[combination ?? -1];
  const target = found ? placeName('finding', findingName(found)) : about && placeName('trend', combinationName(about));
  const report = data.runs[found?.runs.at(-1) ?? -1]?.report;
  return element(
    'li',
    { class: weight },
    element('span', { class: 'mark' }, verdictOfTone[weight].mark),
    target === undefined ? words : viewLink(state, { at: target }, words),
    report ? element('a', { class: 'more', href: report }, 'open the run') : null,
  );
}

function facts({ combinations, nights, madeAt, ordeal, isOneInvocation }: IndexData): string {
  const last = nights.at(-1) ?? undated;
  return [
    `${countOf(combinations.length, 'combination')} of system, workload and nemesis`,
    ...(last === undated || isOneInvocation ? [] : [`latest nightly run: ${last} 12:00 to ${nextDay(last)} 12:00 UTC`]),
    `generated ${showStart({ startedAt: madeAt })} by ordeal ${ordeal}`,
    ...(combinations.some(({ planted }) => planted) ? ['planted: the system has a deliberate bug'] : []),
  ].join(' · ');
}
