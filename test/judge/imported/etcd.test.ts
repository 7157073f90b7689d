/** Reports of etcd's robustness tests. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { historiesAt } from '../../../src/history/read/store-folder.ts';
import { fuzzRuns } from '../../fuzz-runs.ts';
import { scratchDirectory } from '../../history/files.ts';
import { checked, outcomeAt } from './checked.ts';

type Exchange = { Input: object; Output: object; Call?: number; Return?: number };
const timeout = { Error: 'context deadline exceeded' };
const txn = (step: object, Revision: number | null, { Conditions = [] as object[], Deleted = 0 } = {}): Exchange => ({
  Input: { Type: 'txn', Txn: { Conditions, OperationsOnSuccess: [step] } },
  Output: Revision === null ? timeout : { Txn: { Results: [{ Deleted }] }, Revision },
});
const putting = (Value: string, LeaseID = 0) => ({
  Type: 'put-operation',
  Put: { Key: 'k', Value: { Value }, LeaseID },
});
const deleting = { Type: 'delete-operation', Delete: { Key: 'k' } };
const put = (value: string, revision: number | null, lease = 0) => txn(putting(value, lease), revision);
const range = (
  Value: string | null,
  Revision: number,
  { at = 0, ModRevision = at || Revision, ...more }: Record<string, number> = {},
): Exchange => ({
  Input: { Type: 'range', Range: { Start: 'a', End: 'z', Revision: at, ...more } },
  Output: { Range: Value === null ? {} : { KVs: [{ Key: 'k', Value: { Value }, ModRevision }], Count: 1 }, Revision },
});
const lease = 2 ** 62;
const revoke = (Revision: number): Exchange => ({
  Input: { Type: 'leaseRevoke', LeaseRevoke: { LeaseID: lease } },
  Output: { Revision },
});
const compact = (Revision: number, ClientError = ''): Exchange => ({
  Input: { Type: 'compact', Compact: { Revision } },
  Output: { ClientError, Revision: -1 },
});
const compacted = 'mvcc: required revision has been compacted';
const event = (Value: string, Revision: number, more = {}) => ({
  Events: [{ Type: 'put-operation', Key: 'k', Value: { Value }, Revision, ...more }],
});
const recorded = (one: Exchange, at: number) =>
  JSON.stringify(
    { ClientId: at, Input: one.Input, Call: 10 * at + 1, Return: 10 * at + 5, ...(one as object) },
    null,
    at % 2,
  );

/** Two clients take turns, unless a request has its own times. */
function report(exchanges: Exchange[], Responses: object[] = [], folder = scratchDirectory()): string {
  for (const client of [0, 1]) {
    mkdirSync(join(folder, `client-${client}`), { recursive: true });
    writeFileSync(
      join(folder, `client-${client}/operations.json`),
      exchanges
        .map(recorded)
        .filter((_, at) => at % 2 === client)
        .join('\n'),
    );
  }
  writeFileSync(
    join(folder, 'client-1/watch.json'),
    JSON.stringify({ Request: { WithPrefix: true, Revision: 1 }, Responses }),
  );
  return folder;
}

const start = [put('a', 2), put('b', 3)];
const cas = (ExpectedRevision: number) => txn(putting('c'), 4, { Conditions: [{ Key: 'k', ExpectedRevision }] });

test.for<[string, Exchange[], Exchange[]]>([
  ['a stale range', [range('b', 3)], [range('a', 2)]],
  ['a repeated revision', [put('c', 4)], [put('c', 3)]],
  ['a skipped revision', [put('c', null), put('d', 5)], [put('d', 5), put('c', null)]],
  ['a wrong comparison', [cas(3)], [cas(2)]],
  ['a wrong earlier revision', [range('a', 3, { at: 2 })], [range('b', 3, { at: 2 })]],
  ['a key that outlives its lease', [put('c', 4, lease), revoke(5), range(null, 5)], [put('c', 4, lease), revoke(4)]],
  ['a put with a revoked lease', [revoke(3), put('c', 4)], [revoke(3), put('c', 4, lease)]],
  ['a read of a compacted revision', [compact(2), range('a', 3, { at: 2 })], [compact(3), range('a', 3, { at: 2 })]],
  ['a compaction from nowhere', [compact(2), compact(2, compacted)], [compact(2), compact(3, compacted)]],
])('%s fails', ([, right, wrong]) => {
  expect([right, wrong].map(more => outcomeAt(report([...start, ...more])).verdict)).toEqual(['pass', 'fail']);
});

test.for<[string, object[], string]>([
  [
    'is complete',
    [event('a', 2, { IsCreate: true }), event('b', 3, { PrevValue: { Value: { Value: 'a' }, ModRevision: 2 } })],
    'pass',
  ],
  ['lags', [event('a', 2)], 'pass'],
  ['skips an event', [event('b', 3)], 'fail'],
  ['repeats an event', [event('a', 2), event('a', 2)], 'fail'],
  ['reorders events', [event('b', 3), event('a', 2)], 'fail'],
  ['reports progress early', [event('a', 2), { IsProgressNotify: true, Revision: 3 }], 'fail'],
  ['invents an event', [event('a', 2), event('b', 3), event('c', 4)], 'fail'],
  ['has a wrong previous value', [event('a', 2), event('b', 3, { PrevValue: { ModRevision: 2 } })], 'fail'],
])('a watch that %s', ([, responses, expected]) => {
  expect(outcomeAt(report(start, responses)).verdict).toBe(expected);
});

test('a file stands for its report, and alone it cannot pass', () => {
  const parent = scratchDirectory();
  const folder = report(start, [], join(parent, 'run'));
  expect(historiesAt(parent)).toEqual([folder]);
  for (const name of ['operations', 'watch'])
    expect(outcomeAt(join(folder, `client-1/${name}.json`)).verdict).toBe('pass');
  expect(checked(recorded(put('b', 3), 0))).toBe('unknown');
});

test('an unknown option and a store with earlier data give no verdict', () => {
  const folder = report([...start, range('b', 3, { MinRevision: 1 })]);
  expect(outcomeAt(folder).verdict).toBe('unknown');
  expect(outcomeAt(folder, { reading: { ignoredFields: ['Input.Range.MinRevision'] } }).verdict).toBe('pass');
  expect(outcomeAt(report([put('a', 90)])).verdict).toBe('unknown');
});

interface Step {
  readonly f: 'put' | 'delete' | 'range';
  readonly value: string | null;
  /** Null for a timeout. */
  readonly revision: number | null;
  readonly Call: number;
  readonly Return: number;
}

function hasOrder(steps: readonly Step[], value: string | null, revision: number): boolean {
  if (steps.every(step => step.revision === null)) return true;
  return steps.some(step => {
    if (steps.some(other => other.revision !== null && other.Return < step.Call)) return false;
    const next = revision + Number(step.f === 'put' || (step.f === 'delete' && value !== null));
    const fits =
      step.f === 'put' || (step.f === 'range' ? step.value === value : (step.value === null) === (value === null));
    if (step.revision !== null && (step.revision !== next || !fits)) return false;
    return hasOrder(
      steps.filter(other => other !== step),
      { put: step.value, delete: null, range: value }[step.f],
      next,
    );
  });
}

test('verdicts agree with trying every order', () => {
  const folder = scratchDirectory();
  const plan = fc.tuple(
    fc.constantFrom('put', 'delete', 'range'),
    fc.constantFrom('ok', 'ok', 'ok', 'applied', 'applied', 'dropped'),
    fc.nat(45),
    fc.nat(20),
  );
  const property = fc.property(fc.array(plan, { minLength: 2, maxLength: 7 }), plans => {
    let [value, revision] = ['a' as string | null, 2];
    const steps = plans.map(([f, fate, delay, length], at): Step => {
      const own = f === 'put' ? `v${at % 2}` : value;
      if (f !== 'range' && fate !== 'dropped' && own !== null)
        [value, revision] = [f === 'put' ? own : null, revision + 1];
      const Call = 10 + 5 * at + delay;
      return { f, value: own, revision: f === 'range' || fate === 'ok' ? revision : null, Call, Return: Call + length };
    });
    const exchanges = steps.map(({ f, value: own, revision: at, ...times }) => ({
      ...(f === 'range'
        ? range(own, at!)
        : f === 'put'
          ? put(own!, at)
          : txn(deleting, at, { Deleted: Number(own !== null) })),
      ...times,
    }));
    expect(outcomeAt(report([put('a', 2), ...exchanges], [], folder)).verdict).toBe(
      hasOrder(steps, 'a', 2) ? 'pass' : 'fail',
    );
  });
  fc.assert(property, { numRuns: fuzzRuns(1_000) });
});
