import { expect, test } from 'vitest';
import { suspectsIn } from '../../src/orchestrator/suspects.ts';

test('a crash has no finding in the history, so its suspects are the last faults', () => {
  const diagnosis = { findings: [] };
  expect(suspectsIn({ diagnosis, facts: { lastFaults: [{ id: 7 }, { id: 6 }] } }, 'node-died:g-set')).toEqual([7, 6]);
  expect(suspectsIn({ diagnosis, facts: {} }, 'node-died:g-set')).toBeUndefined();
});
