/** What a reader ignores or assumes causes neither a pass nor a failure. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { fuzzRuns } from '../../fuzz-runs.ts';
import { scratchDirectory } from '../../history/files.ts';
import { checked, edn, outcomeOf } from './checked.ts';
import { dump, get, put } from './records.ts';

/** The verdicts if the second put is never seen, and if it is. */
const verdicts = (output: object, more = {}) =>
  ['a', 'b'].map(Value => checked(dump(put('a'), put('b', output, more), get({ Value }))));

test.for<[object, string, string]>([
  [{ status: 'ok' }, 'fail', 'pass'],
  [{ Err: 'OK' }, 'fail', 'pass'],
  [{ Error: '', Unknown: false }, 'fail', 'pass'],
  [{ status: 'fail' }, 'pass', 'fail'],
  [{ status: 'timeout' }, 'pass', 'pass'],
  [{ Status: 'TIMED_OUT' }, 'pass', 'pass'],
  [{ Unknown: true }, 'pass', 'pass'],
  [{ status: 'error' }, 'unknown', 'unknown'],
  [{ Error: 'connection reset' }, 'unknown', 'unknown'],
  [{ status: 'ok', Error: 'connection reset' }, 'unknown', 'unknown'],
  [{ status: 'failed', Error: 'i/o timeout' }, 'unknown', 'unknown'],
  [{ status: 'busy' }, 'MALFORMED_HISTORY', 'MALFORMED_HISTORY'],
  [{ Ok: false }, 'AMBIGUOUS_HISTORY', 'unknown'],
])('a put with the output %j', ([output, ...expected]) => {
  expect(verdicts(output)).toEqual(expected);
});

test('a failure under any field name decides no verdict', () => {
  const property = fc.property(
    fc.stringMatching(/^zq[a-z]{3,6}$/),
    fc.constantFrom('timeout', 'failed', 'error', 'aborted'),
    fc.boolean(),
    (name, word, isNested) => {
      expect(isNested ? verdicts({ [name]: word }) : verdicts({}, { [name]: word })).toEqual([
        'AMBIGUOUS_HISTORY',
        'unknown',
      ]);
    },
  );
  fc.assert(property, { numRuns: fuzzRuns(50, 10) });
});

test.for([2n ** 63n - 1n, 2n ** 64n - 1n, 2n ** 53n - 1n, -1, 0, null, 'Infinity'])(
  'the return time %s means never',
  Return => {
    const text = (last: string) =>
      dump(put('a'), put('b', {}, { Return }), get({ Value: 'a' }), get({ Value: 'b' }), get({ Value: last }));
    expect(['b', 'a'].map(last => checked(text(last)))).toEqual(['pass', 'fail']);
  },
);

test('a failed get observes nothing, but "not found" is an observation', () => {
  const outputs = [
    { status: 'error' },
    { Value: '', Error: 'EOF' },
    { status: 'not_found' },
    { Value: '', Err: 'ErrNoKey' },
  ];
  expect(outputs.map(output => checked(dump(put('a'), get(output), get({ Value: 'a' }))))).toEqual([
    'pass',
    'pass',
    'fail',
    'fail',
  ]);
});

test('the input may name the function as its type, and a revision in the output is not a key', () => {
  const text = (Value: string) =>
    dump(put('a', { Rev: 4 }), put('b', { Rev: 5 }), get({ Value, Rev: 5 })).replaceAll('"Op"', '"type"');
  expect(['b', 'a'].map(value => checked(text(value)))).toEqual(['pass', 'fail']);
});

test.for([{}, { model: 'counter' }, { checkers: ['counter-bounds'] }])(
  'a counter is nil only until an addition is acknowledged: %j',
  flags => {
    const [call, end] = edn('1 add 3').split('\n');
    const histories = [
      `${call}\n${edn('0 read nil')}${end}\n${edn('0 read nil -> 3')}`,
      edn('0 add [1 3]', '0 read [2 nil]', '0 add [2 1]', '0 read [1 nil] -> [1 3]'),
      edn('0 add 3', '0 read nil', '0 read nil -> 3'),
      edn('0 add 3', '0 add -3', '0 read nil', '0 read nil -> 0'),
    ];
    expect(histories.map(text => checked(text, flags))).toEqual(['pass', 'pass', 'fail', 'fail']);
  },
);

test.for([
  ['lein run test -w lin-kv --bin ./node', 'fail'],
  ['lein run test --workload lin-kv', 'fail'],
  ['lein run test -w register', 'AMBIGUOUS_HISTORY'],
])('an unwritten 0 beside the log of "%s"', ([command, expected]) => {
  const folder = scratchDirectory();
  writeFileSync(join(folder, 'jepsen.log'), `INFO jepsen.core: Command line:\n${command}\n`);
  expect(checked(edn('0 read [1 nil] -> [1 0]', '0 write [1 2]'), {}, folder)).toBe(expected);
});

test.for([
  ['1,write,4,10,20\n2,read,4,soon,40', 'start', 3],
  ['1,write,4,,20\n2,read,4,30,40', 'start', 2],
  ['1,write,4,10,late', 'end', 2],
])('a bad time names its column: %j', ([rows, key, line]) => {
  expect(outcomeOf(`process,f,value,start,end\n${rows}\n`).error).toMatchObject({
    place: { key, line },
    message: expect.stringContaining(`"${key}"`),
    hint: null,
  });
});
