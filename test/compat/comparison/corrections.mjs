/**
 * Excuses the differences that the changelog lists. An entry of a release's `corrections.yaml` looks like this:
 *
 *     - changelog: Bank histories fail if a read omits an account   # from one line of the newest section
 *       cases: histories/bank/*                                     # the area is literal; * stands for any text
 *       change: exit 0 -> 1                                         # as printed; or a list of such changes
 *       count: 4                                                    # exactly so many cases
 */

const shortestQuote = 20;

/** Returns a line for each difference without an entry, and for each wrong entry. `changelogs` are the old and the new one. */
export function applyCorrections(differences, { entries, changelogs: [released, current] }) {
  const newest = current.split(/^## /m)[1] ?? '';
  const newLines = newest.split('\n').filter(line => !released.includes(line));
  const problems = [];
  let left = differences;
  for (const entry of entries) {
    const matched = left.filter(difference => matches(entry, difference));
    const problem = problemOf(entry, { matched, newLines });
    if (problem) problems.push(`the entry for ${entry.cases} ${problem}`);
    else left = left.filter(difference => !matched.includes(difference));
  }
  return [...problems, ...left.map(({ name, change }) => `${name}: ${change}`)];
}

function matches(entry, { name, change }) {
  const parts = entry.cases.split('*').map(part => part.replace(/\W/g, String.raw`\$&`));
  return new RegExp(`^${parts.join('.*')}$`).test(name) && [entry.change].flat().includes(change);
}

function problemOf({ changelog = '', cases, change, count }, { matched, newLines }) {
  if (changelog.length < shortestQuote || !newLines.some(line => line.includes(changelog)))
    return `must quote ${shortestQuote} characters of a new line in the changelog's newest section`;
  if (!/^\w+\/.*\w/.test(cases)) return 'must name an area and a part of it';
  const unused = [change].flat().filter(each => !matched.some(difference => difference.change === each));
  if (unused.length > 0) return `excuses nothing with ${unused.join(', ')}`;
  return matched.length > 0 && matched.length === count ? null : `matches ${matched.length} cases, not ${count}`;
}
