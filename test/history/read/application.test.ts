/** A recording of an application, as the operations that every checker for transactions can judge. */
import { expect, test } from 'vitest';
import { reads, recording, updates } from '../../checker/application/recording.ts';
import { mentioning } from '../../messages.ts';

const given = { given: ['free'] };

test('each transaction becomes one operation, with what it read first and what it left', () => {
  const { operations, header } = recording(
    ['T1', reads('events 1', '700')],
    ['T2', updates('events 1', '702', given)],
    ['T2', 'commit'],
    ['T1', reads('events 1', '702')],
    ['T1', updates('events 1', '701', given)],
    ['T1', updates('events 1', '701', given)],
    ['T1', reads('events 1', '701')],
    ['T1', 'commit'],
    ['T3', updates('events 1', '702', { kind: 'delete' })],
    ['T3', 'rollback'],
  );
  expect(header.workload).toBe('application');
  expect(
    Array.from(operations, ({ f, process, outcome, output, input }) => [f, process, outcome, output ?? input]),
  ).toEqual([
    [
      'txn',
      0,
      'ok',
      [
        ['r', 'events 1', null],
        ['r', 'events 1', '702'],
        ['w', 'events 1', '701'],
      ],
    ],
    ['txn', 1, 'ok', [['w', 'events 1', '702']]],
    ['txn', 2, 'fail', [['w', 'events 1', mentioning('deleted', 2)]]],
  ]);
});

test('what somebody wrote who was not recorded is left out', () => {
  const { operations } = recording(
    ['T1', updates('events 1', '700', given)],
    ['T1', 'commit'],
    ['T2', reads('events 1', '699')],
    ['T2', 'commit'],
  );
  expect(operations.get(1).output).toEqual([]);
});

test('two transactions that delete the same version leave different values', () => {
  const { operations } = recording(
    ['T1', updates('events 1', '700', { kind: 'delete' })],
    ['T1', 'rollback'],
    ['T2', updates('events 1', '700', { kind: 'delete' })],
    ['T2', 'commit'],
  );
  expect(Array.from(operations, ({ input }) => input)).toEqual([
    [['w', 'events 1', mentioning('deleted', 0)]],
    [['w', 'events 1', mentioning('deleted', 1)]],
  ]);
});
