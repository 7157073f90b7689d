/**
 * The results as Markdown. A row has one mutant and, for each contender, one result per seed.
 */
import { sum } from '../../build/base/sum.js';

const isFound = ({ finding }) => finding !== null;
const mean = values => sum(values) / values.length;
const table = (head, rows) =>
  [head, head.map(() => '---'), ...rows].map(cells => `| ${cells.join(' | ')} |`).join('\n');

/** Times are geometric means over the mutants that any contender found. A miss counts as the budget, which flatters it. */
export function summaryTable(names, rows, budgetSeconds) {
  const detectable = rows.filter(({ results }) => results.flat().some(isFound));
  if (detectable.length === 0) return 'No contender found any of them.';
  const logSeconds = result => Math.log(isFound(result) ? Math.min(result.seconds, budgetSeconds) : budgetSeconds);
  const logsOf = at => detectable.map(({ results }) => mean(results[at].map(logSeconds)));
  const baseline = logsOf(0);
  const lines = names.map((name, at) => {
    const own = detectable.map(({ results }) => results[at]);
    const all = rows.flatMap(({ results }) => results[at]);
    const total = key => sum(all.map(result => result[key]));
    return [
      name,
      `${own.filter(each => each.some(isFound)).length} of ${own.length}`,
      `${own.flat().filter(isFound).length} of ${own.flat().length}`,
      Math.exp(mean(logsOf(at))).toFixed(1),
      at === 0 ? '1' : ratio(logsOf(at).map((log, row) => log - baseline[row])),
      ((60 * total('starts')) / total('seconds')).toFixed(1),
      sum(all.map(({ errors }) => errors.length)),
      total('cpuSeconds').toFixed(0),
    ];
  });
  const head = ['Mutants found', 'Trials found', 'Seconds', 'Ratio', 'Cluster starts per minute', 'Errors', 'CPU s'];
  return table(['Contender', ...head], lines);
}

/** With two standard errors over the mutants. */
function ratio(logs) {
  const middle = mean(logs);
  const error = Math.sqrt(mean(logs.map(log => (log - middle) ** 2)) / (logs.length - 1));
  const [value, low, high] = [0, -2 * error, 2 * error].map(offset => Math.exp(middle + offset).toFixed(2));
  return logs.length > 1 ? `${value} (${low}–${high})` : value;
}

export function mutantTable(names, rows) {
  const code = text => `\`${text.replaceAll(/\s+/g, ' ').slice(0, 50).replaceAll('|', '\\|')}\``;
  const lines = rows.map(({ mutant, results }) => [
    `${mutant.place} ${code(mutant.original)} → ${code(mutant.replacement)}`,
    ...results.map(own => own.map(result => (isFound(result) ? result.seconds.toFixed(0) : '–')).join(' ')),
    results.flat().find(isFound)?.finding ?? '',
  ]);
  return table(['Mutant', ...names, 'First finding'], lines);
}
