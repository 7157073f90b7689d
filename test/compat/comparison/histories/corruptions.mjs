/** Ways in which a history is wrong or unusual. */

export const oddValues = [undefined, null, '', 'x', '7', 0, -1, 1.5, true, false, [], ['x', 1], { code: 1 }];

/** Changes the entries of a list or map, or else returns the fallback. */
function withEntries(value, change, fallback) {
  if (typeof value !== 'object' || value === null) return fallback;
  const entries = change(Object.entries(value));
  return Array.isArray(value) ? entries.map(([, each]) => each) : Object.fromEntries(entries);
}

/** Changes the last number, string or null in a value. */
function withLeaf(value, change) {
  const inLast = entries =>
    entries.map(([key, each], at) => [key, at === entries.length - 1 ? withLeaf(each, change) : each]);
  return withEntries(value, inLast, change(value));
}

const results = {
  stale: (_, first) => first,
  null: () => null,
  empty: value => withEntries(value, () => [], ''),
  shorter: value => withEntries(value, entries => entries.slice(1), undefined),
  longer: value => withEntries(value, entries => [...entries, ['9', entries[0]?.[1]]], [value]),
  reversed: value => withEntries(value, entries => entries.map(([key], at) => [key, entries.at(-1 - at)[1]]), -value),
  phantom: value => withLeaf(value, () => 999),
  'null-inside': value => withLeaf(value, () => null),
  text: value => withLeaf(value, String),
  fraction: value => withLeaf(value, leaf => Number(leaf) + 0.5),
};

const changes = {
  failed: () => ({ type: 'fail' }),
  unknown: () => ({ type: 'info', process: 9 }),
  pending: () => ({ return: undefined, process: 9 }),
  'returns-false': () => ({ output: false }),
  'returns-text': () => ({ output: 'OK' }),
  'null-argument': ({ value }) => ({ value: withLeaf(value, () => null) }),
  'zero-argument': ({ value }) => ({ value: withLeaf(value, () => 0) }),
  'text-key': ({ key }) => ({ key: String(key) }),
};

/** Yields names and lists of operations, beginning with the correct one. */
export function* variantsOf(operations, random) {
  const [reads, writes] = ['read', 'change'].map(kind => operations.filter(each => each.kind === kind));
  const edited = (targets, edit) =>
    operations.map(each => (targets.includes(each) ? { ...each, ...edit(each) } : each));
  yield ['valid', operations];
  yield ['no-final-reads', operations.filter(({ isFinal }) => !isFinal)];
  yield ['unmarked-final-reads', edited(reads, () => ({ isFinal: false }))];
  yield ['only-reads', reads];
  yield ['only-changes', writes];
  yield ['change-unrecorded', operations.slice(1)];
  yield ['all-changes-failed', edited(writes, changes.failed)];
  for (const [name, edit] of Object.entries(changes)) yield [`change-${name}`, edited([random.pick(writes)], edit)];
  const places = {
    first: reads.slice(0, 1),
    middle: [random.pick(reads.slice(1, 5))],
    last: reads.slice(-1),
    every: reads,
  };
  for (const [place, targets] of Object.entries(places))
    for (const [name, edit] of Object.entries(results))
      yield [`${place}-read-${name}`, edited(targets, ({ output }) => ({ output: edit(output, reads[0].output) }))];
}

const onLines = edit => text => edit(text.split('\n')).join('\n');

export const fileCorruptions = {
  empty: () => '',
  'cut-in-a-line': text => text.slice(0, -15),
  'cut-after-a-line': onLines(lines => [...lines.slice(0, -4), '']),
  'no-last-newline': text => text.trimEnd(),
  'byte-order-mark': text => `\uFEFF${text}`,
  'windows-lines': text => text.replaceAll('\n', '\r\n'),
  'blank-lines': text => text.replaceAll('\n', '\n\n'),
  'zero-padding': text => `${text}\0\0\0\0`,
  'line-lost': onLines(lines => lines.toSpliced(5, 1)),
  'line-repeated': onLines(lines => lines.toSpliced(5, 0, lines[5])),
  'lines-swapped': onLines(lines => lines.toSpliced(5, 2, lines[6], lines[5])),
  'foreign-line': onLines(lines => lines.toSpliced(5, 0, 'connection closed')),
  twice: text => text + text,
};
