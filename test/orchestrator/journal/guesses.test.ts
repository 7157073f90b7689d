/** What the journal makes of a guessed workload with an operation that is temporarily unavailable in its probes. */
import { expect, test } from 'vitest';
import { openJournal } from '../../../src/cli/run/open-journal.ts';
import { planRun } from '../../../src/config/plan/plan-run.ts';
import { decideJob } from '../../../src/journal/decision.ts';
import { appendObligations } from '../../../src/orchestrator/journal/append.ts';
import { Workplace } from '../../promises/ordeal.ts';
import { instantRun, violation } from './instant-run.ts';

const guess = await planRun({ workload: 'lin-kv', nemesis: ['none'] });
const other = await planRun({ workload: 'rw-kv', nemesis: ['none'] });
const observed = { unanswered: ['cas'], declined: ['cas'] };

test.each([
  ['has no episode', null, 3],
  ['still lacks it and fails', { observed, problems: [violation('writes-unavailable', guess.plan)] }, 2],
  ['has it later and fails', { problems: [violation('lost-write', guess.plan)] }, 1],
  ['has it later and passes', {}, 0],
])('a workload that %s', async (_, episode, exit) => {
  using place = new Workplace();
  const header = { command: 'audit', startedAt: new Date().toISOString(), seed: '1', shard: { index: 1, count: 1 } };
  const journal = await openJournal(header, { out: place.out });
  const run = (planned, purpose, events) => instantRun(journal, { name: 'toy', planned, purpose }, events);
  appendObligations(journal, [{ kind: 'workload', name: 'toy', subject: 'lin-kv', isNamed: false }]);
  run(guess, { role: 'probe', isLongProbe: true }, { observed });
  run(other, { role: 'episode' });
  if (episode) run(guess, { role: 'episode' }, episode);
  journal.append({ type: 'end', interrupted: false, seconds: 0 });
  expect(decideJob([journal]).exit).toBe(exit);
});
