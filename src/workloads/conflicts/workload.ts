/** The workload of `consistency: eventual`. It needs only read and write, and uses delete if the client has it. */
import { present } from '../../base/assert.ts';
import type { Key } from '../../base/names.ts';
import type { Accounts } from '../../generator/accounts.ts';
import { registerAccess } from '../../generator/key-access.ts';
import { orShaped, type ShapeTraits } from '../../generator/shaped-keys.ts';
import { unchanged } from '../../generator/workload.ts';
import { valueKey } from '../../model/value.ts';
import type { BuiltInWorkload } from '../built-in.ts';
import { trials } from '../lin-kv/workload.ts';
import { recreate } from '../recreate/workload.ts';
import { probe } from '../rw-kv/probe.ts';
import { throughMap } from '../write-once/workload.ts';
import { eventual, lastWriteWins } from './checker.ts';
import { conflictingChanges } from './generate.ts';

const withRivals: ShapeTraits = { deletesBy: 'delete', hasOneWriter: () => false };

export const conflicts: BuiltInWorkload = {
  name: 'conflicts',
  summary:
    'changes the same keys on all nodes; the replicas must agree on a winner, and lose no write that had no rival',
  audit: { rank: 1, needs: ['overwrite'] },
  functions: ['read', 'write'],
  unconditionalWrite: 'write',
  readFunctions: ['read'],
  mustSucceed: true,
  answers: 'other',
  through: { recreate: unchanged, 'rw-kv': unchanged, 'lin-kv': unchanged, 'lww-map': throughMap },
  isDerived: true,
  isKeyed: true,
  keyAccess: registerAccess,
  model: null,
  checkers: ['eventual', 'convergence'],
  main: orShaped(({ random }) => conflictingChanges(random, { canDelete: false }), withRivals),
  selfTest: { isRecorded: false, trials: round => trials(round, () => []) },
  finalReads: keys => keys.map(key => ({ f: 'read', key, value: null })),
  accounts,
  ownCheckers: [eventual, lastWriteWins],
  probe,
};

export const conflictsWithDeletes: BuiltInWorkload = {
  ...conflicts,
  audit: { rank: 1, needs: ['overwrite', 'delete'] },
  functions: ['read', 'write', 'delete'],
  main: orShaped(({ random }) => conflictingChanges(random, { canDelete: true }), withRivals),
  selfTest: present(recreate.selfTest),
};

/** The replicas are behind while a key is missing that nobody deleted, or has a value that a client read and then changed. */
function accounts(): Accounts {
  const lastReads = new Map<unknown, unknown>();
  const replaced = new Set<string | number>();
  const [written, deleted] = [new Set<Key | null>(), new Set<Key | null>()];
  return {
    take(invocation, outcome, answer = null) {
      const { f, key } = invocation;
      const client = 'process' in invocation ? invocation.process : null;
      if (f === 'delete' && outcome !== 'fail') deleted.add(key);
      if (f === 'read') lastReads.set(client, outcome === 'ok' ? answer : null);
      if (f === 'read' || outcome !== 'ok') return;
      written.add(key);
      replaced.add(valueKey([key, lastReads.get(client) ?? null]));
    },
    areShownBy: (answer, key = null) =>
      answer === null ? deleted.has(key) || !written.has(key) : !replaced.has(valueKey([key, answer])),
  };
}
