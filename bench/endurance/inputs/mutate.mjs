/**
 * Damages a text in one to three ways. Half of them change only a value, so that the damage gets past the parser.
 */

/** Values that programs forget, in JSON. */
const odd = [
  ...'0 -1 -0 1.5 1e400 1e9 4294967296 9007199254740993 null true false [] {} [[]] [null] [null,null] [1,2,3] {"a":1}'.split(
    ' ',
  ),
  ...['', 'x', '1', '__proto__', 'constructor', '\ud800', '\0', 'x'.repeat(20_000)].map(text => JSON.stringify(text)),
  `${'['.repeat(3_000)}${']'.repeat(3_000)}`,
];
const oddInYamlOrEdn = [
  ...'0x10 1/3 1N .inf ##NaN nil ~ toString #{} () *a ${X} {node} 0s 9999h'.split(' '),
  '&a [*a]',
];
/** What follows `"value":`, `:value` or `key:` in a line. */
const value = /(?<="value":|:value ).*(?=\}\n)|(?<=\w: ).+|(?<=\t)[^\t\n]*(?=\n)/g;
const word = /"(?:[^"\\\n]|\\.)*"|[\w:.$-]*[\w]/g;
const number = /\d+/g;
const brackets = /\[[^[\]\n]*\]|\{[^{}\n]*\}/g;

const ofValues = [
  (text, random) => replaced(text, value, random, () => pick(odd, random)),
  (text, random) => replaced(text, value, random, all => pick(all, random)[0]),
  (text, random) => replaced(text, value, random, (_, found) => replaced(found, word, random, () => pick(odd, random))),
  (text, random) => replaced(text, value, random, (_, found) => replaced(found, number, random, () => random.below(6))),
];
const ofAnything = [
  (text, random) => replaced(text, word, random, () => pick([...odd, ...oddInYamlOrEdn], random)),
  (text, random) => replaced(text, number, random, () => pick(odd, random)),
  (text, random) => replaced(text, brackets, random, () => pick(odd, random)),
  (text, random) => replaced(text, word, random, all => pick(all, random)[0]),
  (text, random) => replaced(text, number, random, () => random.below(6)),
  (text, random) => replaced(text, /\b(ok|fail|info)\b/g, random, () => pick(['ok', 'fail', 'info'], random)),
  (text, random) => replaced(text, /.*\n/g, random, () => ''),
  (text, random) => replaced(text, /.*\n/g, random, all => pick(all, random)[0]),
  (text, random) => replaced(text, /\n/g, random, () => `\n${pick(text.split('\n'), random)}\n`),
  (text, random) => text.slice(0, random.below(text.length)),
  (text, random) => {
    const at = random.below(text.length);
    return text.slice(0, at) + String.fromCharCode(random.below(256)) + text.slice(at + random.below(3));
  },
];

export function mutated(sample, random) {
  let text = sample;
  for (let times = pick([1, 1, 2, 3], random); text === sample || times > 0; times--)
    text = pick(pick([ofValues, ofAnything], random), random)(text, random);
  return text;
}

export function pick(list, random) {
  return list[random.below(list.length)];
}

function replaced(text, pattern, random, replacement) {
  const all = [...text.matchAll(pattern)];
  if (all.length === 0) return text;
  const { 0: found, index } = pick(all, random);
  return text.slice(0, index) + replacement(all, found) + text.slice(index + found.length);
}
