/**
 * What is new since the night before: the lines for somebody who has one minute.
 */
import { countOf } from '../../base/text.ts';
import { problemInWords } from '../../verdict/suite.ts';
import { droppedLastNight, isJudged, lastNightRuns, missedLastNight } from './cells.ts';
import { type Combination, undated } from './data.ts';
import { findingTitle, isNews, statusWords } from './finding-words.ts';
import { showMeasure } from './show.ts';
import type { Outlier } from './trends.ts';
import { combinationName, type IndexFacts } from './words.ts';

export interface NewsLine {
  readonly weight: 'bad' | 'doubt' | 'good';
  readonly text: string;
  /** Index of the finding that the line is about. */
  readonly finding?: number;
  /** Index of the combination that the line is about. */
  readonly combination?: number;
}

const mostOutliers = 5;

/** The worst first. If there is only one night, nothing is compared. */
export function newsLines(index: IndexFacts, outliers: readonly Outlier[]): readonly NewsLine[] {
  const shards = [
    ...(index.problems ?? []).map(problemInWords),
    ...index.missingShards,
    ...(index.mixedShards ?? []),
  ].map((text): NewsLine => ({ weight: 'doubt', text }));
  if (index.nights.filter(night => night !== undated).length < 2) return shards;
  const found = index.findings.flatMap((finding, at): readonly NewsLine[] => {
    const text = `${statusWords[finding.status]}: ${findingTitle(finding)}`;
    return isNews(finding) ? [{ weight: finding.quarantinedUntil ? 'doubt' : 'bad', finding: at, text }] : [];
  });
  const fixed = index.findings.flatMap(({ status, title, system, nights }, at): readonly NewsLine[] =>
    // For a week, so that old successes do not pile up.
    status === 'fixed' && nights.slice(-8).some(({ seen }) => seen > 0)
      ? [{ weight: 'good', finding: at, text: `fixed: ${title} on ${system}` }]
      : [],
  );
  const unusual = outliers.slice(0, mostOutliers).map(
    (outlier): NewsLine => ({
      weight: 'doubt',
      combination: outlier.combination,
      text: outlierInWords(index, outlier),
    }),
  );
  const isTested = lastNightRuns(index).some(isJudged);
  const more = outliers.length - unusual.length;
  return [
    ...(found.length > 0 || !isTested ? found : [{ weight: 'good', text: 'no new findings' } as const]),
    ...shards,
    ...fixed,
    ...combinationLine(index, 'planted bug not found', missedLastNight(index)),
    ...combinationLine(index, 'in the previous nightly run but not in the latest', droppedLastNight(index)),
    ...unusual,
    ...(more > 0 ? [{ weight: 'doubt', text: countOf(more, 'more unusual measurement') } as const] : []),
  ];
}

const mostNames = 3;

/** One line for all of these combinations. */
function combinationLine(index: IndexFacts, about: string, which: readonly number[]): readonly NewsLine[] {
  if (which.length === 0) return [];
  const names = which.slice(0, mostNames).map(at => combinationName(index.combinations[at] as Combination));
  const more = which.length - names.length;
  return [{ weight: 'doubt', text: `${about}: ${names.join('; ')}${more > 0 ? `; and ${more} more` : ''}` }];
}

function outlierInWords(index: IndexFacts, { combination, measure, last, low, high, nights }: Outlier): string {
  const [least, most] = [showMeasure(measure.name, low), showMeasure(measure.name, high)];
  const range = least === most ? least : `${least} to ${most}`;
  const name = combinationName(index.combinations[combination] as Combination);
  const now = `median ${showMeasure(measure.name, last)} in the latest nightly run`;
  return `${measure.label} of ${name}: ${now}, ${range} in the ${countOf(nights, 'night')} before`;
}
