/** Writes `docs/reference` from the definitions in `src/` and `build/`: `npm run docs`. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { referencePages } from './reference/reference.mjs';

const pages = await referencePages();
rmSync('docs/reference', { recursive: true, force: true });
for (const [path, text] of pages) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
console.log(`Wrote ${pages.size} pages to docs/reference.`);
