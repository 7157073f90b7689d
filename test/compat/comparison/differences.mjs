/** What counts as a difference: a value of the old version that the new one changes or lacks. New fields do not count. */

/** One for each case that differs. Another exit code implies other details, so it is reported alone. */
export function differencesBetween(before, now) {
  return Object.keys(before).flatMap(name => {
    const exit = changesBetween(before[name]?.exit, now[name]?.exit, ['exit']);
    const changes = exit.length > 0 ? exit : changesBetween(before[name], now[name], []);
    return changes.length === 0 ? [] : { name, change: [...new Set(changes)].join('; ') };
  });
}

function changesBetween(before, now, path) {
  if (before === undefined || before === now) return [];
  if (Array.isArray(before) && Array.isArray(now)) {
    if (before.length !== now.length) return changesBetween(before.length, now.length, [...path, 'length']);
    return before.flatMap((each, at) => changesBetween(each, now[at], path));
  }
  if (isRecord(before) && isRecord(now))
    return Object.keys(before).flatMap(key => changesBetween(before[key], now[key], [...path, key]));
  return [`${path.join('.')} ${shown(before)} -> ${shown(now)}`.trim()];
}

const isRecord = value => typeof value === 'object' && value !== null && !Array.isArray(value);
const shown = value => (isRecord(value) ? 'object' : (JSON.stringify(value) ?? 'missing'));
