/**
 * Checks the size and shape of YAML before it becomes data, in linear time.
 *
 * The library's own checks for duplicate keys and aliases take quadratic time, and it does not count aliases of empty collections.
 */
import { type Alias, isAlias, isCollection, isNode, isPair, isScalar, Lexer, type Node, Parser } from 'yaml';
import { limits, tooLarge, tooMany } from '../../base/limits.ts';

/** Throws an error for the problem at this offset of the text. */
export type Refuse = (problem: string, offset: number) => never;

/** Punctuation, spaces and comments are tokens too. */
const maxTokens = 5 * limits.yamlValues;
const tooDeep = `the file ${tooMany(limits.depth, 'levels of nesting')}`;

/** Refuses a text whose parsing would exhaust the stack or the memory. */
export function checkTokens(text: string, refuse: Refuse): void {
  const parser = new Parser();
  let count = 0;
  for (const source of new Lexer().lex(text)) {
    if (++count > maxTokens) refuse(`the file ${tooMany(maxTokens, 'tokens')}`, parser.offset);
    Array.from(parser.next(source));
    // The stack also holds the document and the current scalar.
    if (parser.stack.length > limits.depth + 2) refuse(tooDeep, parser.offset);
  }
}

/** The size of a node with its aliases expanded. */
interface Extent {
  values: number;
  characters: number;
  depth: number;
}

/** Refuses duplicate keys, broken aliases, and content that exceeds a limit once its aliases are expanded. */
export function checkNodes(root: Node | null, refuse: Refuse): void {
  const anchors = new Map<string, Node>();
  const finished = new Map<Node, Extent>();
  let aliases = 0;

  const expand = (alias: Alias): Extent => {
    const offset = offsetOf(alias);
    if (++aliases > limits.yamlAliases) refuse(`the file ${tooMany(limits.yamlAliases, 'aliases')}`, offset);
    const anchored = anchors.get(alias.source) ?? refuse(`there is no anchor &${alias.source}`, offset);
    return finished.get(anchored) ?? refuse(`*${alias.source} is used inside its own anchor`, offset);
  };

  const measure = (node: Node): Extent => {
    if (isAlias(node)) return expand(node);
    if (node.anchor) anchors.set(node.anchor, node);
    const extent = isScalar(node)
      ? { values: 1, characters: node.source?.length ?? 0, depth: 0 }
      : { values: 1, characters: 0, depth: 1 };
    for (const child of childrenOf(node, refuse)) {
      const { values, characters, depth } = measure(child);
      extent.values += values;
      extent.characters += characters;
      extent.depth = Math.max(extent.depth, depth + 1);
      const excess = excessOf(extent);
      if (excess !== null) refuse(aliases === 0 ? excess : `with its aliases expanded, ${excess}`, offsetOf(child));
    }
    if (node.anchor) finished.set(node, extent);
    return extent;
  };

  if (root) measure(root);
}

function childrenOf(node: Node, refuse: Refuse): readonly Node[] {
  if (!isCollection(node)) return [];
  const keys = new Set<unknown>();
  const children = node.items.flatMap((item: unknown) => {
    if (!isPair(item)) return [item];
    if (isScalar(item.key)) {
      if (keys.has(item.key.value)) refuse('Map keys must be unique', offsetOf(item.key));
      keys.add(item.key.value);
    }
    return [item.key, item.value];
  });
  return children.filter(isNode);
}

function excessOf({ values, characters, depth }: Extent): string | null {
  if (depth > limits.depth) return tooDeep;
  if (values > limits.yamlValues) return `the file ${tooMany(limits.yamlValues, 'keys and values')}`;
  return characters > limits.configurationBytes ? `the file ${tooLarge(limits.configurationBytes)}` : null;
}

function offsetOf(node: Node): number {
  return node.range?.[0] ?? 0;
}
