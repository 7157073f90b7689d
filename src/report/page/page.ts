/**
 * A page in one file: program, style and data are in it, and nothing is fetched. It can be mailed, attached to an
 * issue, and opened without a network.
 *
 * Everything that a store under test said is in the payload, which is base64. The content security policy only lets
 * this program and this style run (it names their digests), forbids every request, and keeps the program from parsing
 * text as markup.
 */
import { createHash } from 'node:crypto';
import { lstatSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { OrdealError } from '../../base/errors.ts';
import { exitOf, reasonOf } from '../../base/host-error.ts';
import { compiledFile } from '../../base/package-files.ts';
import { escapeHtml } from '../../base/text.ts';

export interface Page {
  /** The program that shows the payload. */
  readonly viewer: 'run' | 'index';
  readonly title: string;
  /** See `encode.ts`. */
  readonly payload: string;
  /** The content as text, for browsers without JavaScript. */
  readonly text: string;
}

export function pageHtml({ viewer, title, payload, text }: Page): string {
  const assets = compiledFile('viewer');
  const script = readFileSync(join(assets, `${viewer}.js`), 'utf8').replaceAll('</script', '<\\/script');
  const style = readFileSync(join(assets, 'style.css'), 'utf8');
  const policy = [
    "default-src 'none'",
    `script-src ${digest(script)}`,
    `style-src ${digest(style)}`,
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join('; ');
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<title>${escapeHtml(title)}</title>
<style>${style}</style>
</head>
<body>
<main><p>Unpacking the report&hellip;</p></main>
<noscript><pre>${escapeHtml(text)}</pre></noscript>
<template id="payload">${payload}</template>
<script>${script}</script>
</body>
</html>
`;
}

function digest(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
}

/** Whether `writeWhole` can write this file later. Errors: `CANNOT_WRITE_REPORT`. */
export function requireWritable(path: string): void {
  const part = `${path}.part`;
  refusing(path, () => {
    if (isReplaced(path)) writeFileSync(part, '');
    // A pipe is not opened: its reader would take that for the whole text.
    else if (statSync(path).isDirectory()) throw new Error('it is a directory');
  });
  rmSync(part, { force: true });
}

/**
 * Replaces a file at once, so that a reader never sees half of it. A link, a pipe or a device such as `/dev/null` stays what it
 * is, and is written to. Errors: `CANNOT_WRITE_REPORT`.
 */
export function writeWhole(path: string, text: string): void {
  const part = `${path}.part`;
  refusing(path, () => {
    if (!isReplaced(path)) return writeFileSync(path, text);
    writeFileSync(part, text);
    renameSync(part, path);
  });
}

function isReplaced(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isFile() ?? true;
}

function refusing(path: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    rmSync(`${path}.part`, { force: true });
    throw new OrdealError(`cannot write the report: ${reasonOf(error)}`, {
      code: 'CANNOT_WRITE_REPORT',
      place: { file: path },
      exit: exitOf(error),
      cause: error,
    });
  }
}
