/**
 * Crash states of a store with files outside its data folder. `test/canaries` has the planted bugs.
 *
 * @covers src/run/crash-states src/audit/* src/audit/crash-states src/orchestrator/* src/runtime/* src/runtime/docker/points src/runtime/docker/pod
 * @covers src/fault/kinds/crash-state.ts
 */
import { expect, test } from 'vitest';
import { Workplace } from '../promises/ordeal.ts';
import { audit } from './audit-crash-store.ts';

const cases = {
  async 'a store with state outside its data folder is not covered'(workplace: Workplace) {
    const { exit, stdout } = await audit(workplace, 'outside');
    expect(stdout).toContain('keeps state outside its data folder');
    expect(exit).toBe(3);
  },

  async 'nor is one that never syncs that state'(workplace: Workplace) {
    const { exit, stdout } = await audit(workplace, 'outside-unsynced');
    expect(stdout).toContain('changes files outside its data folder');
    expect(exit).toBe(3);
  },

  async 'a file outside the data folder that is never read does no harm'(workplace: Workplace) {
    expect((await audit(workplace, 'outside-log')).exit).toBe(0);
  },
};

test.each(Object.keys(cases))('%s', async name => {
  using workplace = new Workplace();
  await cases[name](workplace);
});
