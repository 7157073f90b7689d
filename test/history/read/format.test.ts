import { describe, expect, test } from 'vitest';
import { OrdealError } from '../../../src/base/errors.ts';
import { formatByName, guessFormat } from '../../../src/history/read/format.ts';
import { textAfter, textsIn } from '../../checked-text.ts';
import { linesOf, readText } from '../files.ts';

describe('the format of a file', () => {
  test('is recognised from how it begins', () => {
    const cases: readonly (readonly [string, string | null])[] = [
      ['{"ordeal":1}', 'jsonl'],
      ['\uFEFF \n{ "process": 1}', 'jsonl'],
      ['[{"process": 1}]', 'jsonl'],
      ['', 'jsonl'],
      ['{', 'jsonl'],
      ['{:process 0}', 'edn'],
      ['[{:process 0}]', 'edn'],
      ['{:process 0 :type :invoke :f :read :value nil}', 'edn'],
      ['; one\n; two\n[ #op {:type :invoke :f :read}]', 'edn'],
      ['; comment\n{:process 0}', 'edn'],
      ['#jepsen.history.Op{:process 0}', 'edn'],
      ['( {:process 0})', 'edn'],
      ['INFO  jepsen.util - 0\t:invoke\t:read\tnil', 'jepsen-log'],
      ['[main] starting\n\n3\t:ok\t:read\t1', 'jepsen-log'],
      ['hello', null],
      ['<html>', null],
      ['0,invoke,read', null],
    ];
    expect(cases.map(([text]) => [text, guessFormat(Buffer.from(text))])).toEqual(cases);
  });

  test('that is not recognised is refused with a list of all formats', () => {
    const error = refusedWith(() => readText('hello\nworld\n', { header: 'optional' }));
    expect(textAfter('UNKNOWN_FORMAT', `${error.code}: ${error.message}`)).toMatchInlineSnapshot(
      `"the format of the history could not be detected"`,
    );
    expect(error.hint).toMatch(/ jsonl \(.*\); edn \(.*\); jepsen-log \(.*\).*--format/);
  });

  test('can be named, and an unknown name is refused with the nearest one', () => {
    expect(formatByName('edn')).toBe('edn');
    const error = refusedWith(() => formatByName('jepsenlog'));
    expect(error).toMatchObject({ code: 'UNKNOWN_FORMAT' });
    expect(textsIn(error, 'hint')).toMatchInlineSnapshot(`
      [
        "did you mean "jepsen-log"?",
      ]
    `);
  });

  test('of the tests of Porcupine is EDN with keys', () => {
    const text = [
      '{:process 1, :type :invoke, :f :append, :key "0", :value "x 1 0 y"}',
      '{:process 0, :type :invoke, :f :get, :key "7", :value nil}',
      '{:process 1, :type :ok, :f :append, :key "0", :value "x 1 0 y"}',
      '{:process 0, :type :ok, :f :get, :key "7", :value ""}',
    ].join('\n');
    expect(linesOf(readText(text, { header: 'optional' }))).toEqual([
      '{"index":0,"time":0,"process":1,"type":"invoke","f":"append","key":"0","value":"x 1 0 y"}',
      '{"index":1,"time":1,"process":0,"type":"invoke","f":"get","key":"7"}',
      '{"index":2,"time":2,"process":1,"type":"ok","value":"x 1 0 y"}',
      '{"index":3,"time":3,"process":0,"type":"ok","value":""}',
    ]);
  });
});

function refusedWith(task: () => unknown): OrdealError {
  try {
    task();
  } catch (error) {
    if (error instanceof OrdealError) return error;
    throw error;
  }
  throw new Error('it was not refused');
}
