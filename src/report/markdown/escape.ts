/**
 * Puts foreign text into Markdown without letting it become markup.
 */
import { showForeign } from '../format.ts';

/** For a paragraph or a table cell. */
export function markdownLine(text: string, longest = 2_000): string {
  const oneLine = showForeign(text.replaceAll(/\s+/g, ' '), longest);
  // In an issue, `@name` would notify somebody.
  return oneLine.replaceAll(/[\\`*_{}[\]<#|~]|^>/g, mark => `\\${mark}`).replaceAll(/\B@\b/g, '@&#8203;');
}

export function markdownRow(cells: readonly string[], longest: number): string {
  return `| ${cells.map(cell => markdownLine(cell, longest)).join(' | ')} |`;
}

/** For a code block. Its fence is longer than any in the text. */
export function markdownBlock(text: string): string {
  const longest = Math.max(2, ...[...text.matchAll(/`+/g)].map(([run]) => run.length));
  const fence = '`'.repeat(longest + 1);
  return `${fence}text\n${text}\n${fence}`;
}

/** The lines after the first are those of a log or a stack trace, and stay lines. */
export function markdownText(text: string): string {
  const [first = '', ...lines] = text.split('\n');
  const block =
    lines.length === 0 ? '' : `\n\n${markdownBlock(lines.map(line => showForeign(line, 500)).join('\n'))}\n`;
  return markdownLine(first) + block;
}
