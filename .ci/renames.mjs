/** Tells whether a file has changed only because the files that it names have moved. In doubt, it has really changed. */
import { dirname, join } from 'node:path';

/** Pairs of an old and a new path, each as one text. The folders of a renamed file count as renamed too. */
export function renamesIn(pairs) {
  const renames = new Set();
  for (let { before, after } of pairs)
    for (; before !== after && ![before, after].includes('.'); [before, after] = [dirname(before), dirname(after)])
      renames.add(`${before}\0${after}`);
  return renames;
}

/** Each file is its `path` and its `text`. */
export function followsRenames(old, current, renames) {
  if (old.text === current.text) return true;
  const [before, after] = [old, current].map(split);
  const isSame = (path, at) => path === after.paths[at] || renames.has(`${path}\0${after.paths[at]}`);
  if (before.paths.length !== after.paths.length || !before.paths.every(isSame)) return false;
  if (before.rest === after.rest) return true;
  // A longer path makes the formatter break its line.
  return old.path.endsWith('.ts') && tokensOf(before.rest) === tokensOf(after.rest);
}

/** Takes the paths out of a text, and gives them from the root. What a test covers does not change what it does. */
function split({ path: file, text }) {
  const paths = [];
  const pattern = /(?<![\w./-])(\.\.?|src)\/[\w./-]*\w|(?<=compiledFile\(')[\w./-]+/g;
  const rest = text.replaceAll(/^.* @covers .*\n/gm, '').replaceAll(pattern, (path, start) => {
    if (start === undefined) paths.push(`src/${path.replace(/\.js$/, '.ts')}`);
    else paths.push(start === 'src' ? path : join(dirname(file), path));
    return '\0';
  });
  return { paths, rest };
}

function tokensOf(text) {
  const tokens = text.match(/'(?:[^'\\\n]|\\.)*'|"[^"\n]*"|`[^`]*`|\/[^/\n]+\/|\w+|\S/g) ?? [];
  return tokens.filter((token, at) => token !== ',' || !/^[}\])]$/.test(tokens[at + 1])).join('\n');
}
