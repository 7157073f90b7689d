/** Runs a variant of `race-store` under a fault. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Workplace } from '../promises/ordeal.ts';

const fixture = join(import.meta.dirname, 'race-store');

export function nemesisOf(workplace: Workplace, name: string, steps: readonly object[]): string {
  const file = join(workplace.out, `${name}.yaml`);
  writeFileSync(file, JSON.stringify({ hypothesis: 'It holds.', steps }));
  return file;
}

export function run(
  workplace: Workplace,
  { variant = 'race', program = '/store', seconds = 4 },
  fault: string | object,
) {
  const file = join(workplace.out, 'store.yaml');
  const text = readFileSync(join(fixture, 'ordeal.yaml'), 'utf8')
    .replace('build: .', `build: ${fixture}`)
    .replace('VARIANT: race', `VARIANT: ${variant}`)
    .replace('nodes: 1', variant === 'private' ? '$&\n  user: nobody' : '$&')
    .replace('[/store]', `[${program}]`);
  writeFileSync(file, text);
  const name = typeof fault === 'string' ? fault : nemesisOf(workplace, 'nemesis', [{ wait: '300ms' }, fault].flat());
  return workplace.ordeal('run', file, '--fault', name, '--time-limit', `${seconds}s`, '--seed', '1');
}
