/**
 * What is printed after the last episode.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { closingText } from '../../src/cli/run/episodes-text.ts';
import { onlyShard } from '../../src/orchestrator/episodes/draw.ts';
import { runsIn } from '../../src/report/call/from-journal.ts';
import { withSnapshot } from '../messages.ts';
import { Workplace } from '../promises/ordeal.ts';
import { auditOf } from '../report/instant-episodes.ts';

test('the report of the shortest failure is named only if it could be written', async () => {
  using place = new Workplace();
  const journal = await auditOf(place.out, [{ kinds: [], runs: { 'lin-kv': ['stale-read'] } }], { command: 'run' });
  const runs = runsIn(journal, 'episode');
  const drawing = { cases: [], seed: '1', count: 1, shard: onlyShard };
  const text = () => closingText(runs, { drawing, journal, elapsedMs: 1000, repeated: 0 });
  const line = text()
    .split('\n')
    .find(each => each.includes('shortest: '));
  expect(withSnapshot(line?.replace(/\S*\/runs\/[^/]+/, 'RUN'))).toMatch(/RUN\/ \(.+\)$/);
  writeFileSync(join(runs[0].directory, 'report.html'), '');
  expect(text()).toMatch(/shortest: .*\/runs\/[^/]+\/report\.html\n/);
});
