/** Audits the crash states of a variant of `crash-store`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Workplace } from '../promises/ordeal.ts';

const fixture = join(import.meta.dirname, 'crash-store');

/** `data` replaces that line of the configuration. Returns its file. */
export function configure(workplace: Workplace, variant: string, data = 'data: /data') {
  const file = join(workplace.out, 'store.yaml');
  const text = readFileSync(join(fixture, 'ordeal.yaml'), 'utf8').replace('data: /data', data);
  writeFileSync(file, text.replace('build: .', `build: ${fixture}`).replace('VARIANT: correct', `VARIANT: ${variant}`));
  return file;
}

export function audit(workplace: Workplace, variant: string, budget = ['--episodes', '6'], data?: string) {
  const file = configure(workplace, variant, data);
  return workplace.ordeal('audit', file, '--fault', 'crash-state', ...budget, '--jobs', '1', '--seed', '1');
}
