/** The API and file format references, which TypeDoc renders from the declarations. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { Application } from 'typedoc';
import { filesIn, read } from '../files.mjs';

const options = {
  tsconfig: 'scripts/docs/tsconfig.json',
  plugin: ['typedoc-plugin-markdown'],
  router: 'module',
  readme: 'none',
  logLevel: 'Error',
  skipErrorChecking: true,
  disableSources: true,
  excludeExternals: true,
  hidePageHeader: true,
  hideBreadcrumbs: true,
  useCodeBlocks: true,
  expandParameters: true,
  parametersFormat: 'table',
  interfacePropertiesFormat: 'table',
  classPropertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: { hideModifiers: true, hideInherited: true, hideOverrides: true },
  groupOrder: ['Functions', 'Classes', 'Variables', '*'],
};

export async function typePages() {
  const specifiers = new Map(
    Object.entries(JSON.parse(read('package.json')).exports).map(([path, { types }]) => [
      types.replace('./dist/types/', '').replace('.d.ts', ''),
      join('ordeal', path),
    ]),
  );
  const api = await render(
    { name: 'API', entryPoints: [...specifiers.keys()].map(path => `src/${path}.ts`) },
    project => {
      for (const module of project.children) module.name = specifiers.get(module.name);
    },
  );
  const [[, formats]] = await render({
    name: 'File formats',
    entryPoints: ['scripts/docs/reference/file-formats.ts'],
    plugin: [...options.plugin, 'typedoc-plugin-missing-exports'],
    placeInternalsInOwningModule: true,
  });
  const appendices = { 'README.md': examples(), 'ordeal/vitest.md': matchers() };
  const apiPages = api.map(([path, text]) => [`api/${path}`, [text.trim(), ...(appendices[path] ?? [])]]);
  return { ...Object.fromEntries(apiPages), 'file-formats.md': [formats] };
}

/** The tested examples in `src/index.ts`. They belong to no single declaration, so TypeDoc omits them. */
function examples() {
  const blocks = Array.from(read('src/index.ts').matchAll(/^ \* {5}import \{ (.*?) \}.*\n(?: \*(?: {5}.*)?\n)+/gm));
  return [
    '## Examples',
    ...blocks.flatMap(([text, names]) => [
      `### ${names.replaceAll('type ', '')}`,
      codeBlock(text.replaceAll(/^ \* {0,5}/gm, '')),
    ]),
  ];
}

/** `ordeal/vitest` exports nothing: it extends an interface of Vitest. */
function matchers() {
  const [declaration] = /^interface HistoryMatchers .*?^\}/ms.exec(read('src/vitest.ts'));
  return [
    'Import this module to add [matchers](../../../guides/simulation.md#matchers) to `expect`.',
    codeBlock(declaration),
  ];
}

function codeBlock(text) {
  return `\`\`\`ts\n${text.trim()}\n\`\`\``;
}

/** Returns pairs of relative path and content. */
async function render(overrides, adjust) {
  const out = mkdtempSync(join(tmpdir(), 'ordeal-docs-'));
  try {
    const app = await Application.bootstrapWithPlugins({ ...options, ...overrides, out });
    const project = await app.convert();
    if (!project) throw new Error('TypeDoc could not read the source');
    adjust?.(project);
    await app.generateOutputs(project);
    if (app.logger.hasErrors()) throw new Error('TypeDoc could not render the reference');
    return filesIn(out, /\.md$/).map(path => [relative(out, path), read(path)]);
  } finally {
    rmSync(out, { recursive: true });
  }
}
