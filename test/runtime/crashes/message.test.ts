/** Which words belong to a crash. `messages/record.mjs` recorded the real ones. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { crashKey, isCoarser, isSameCrash } from '../../../src/base/fingerprint.ts';
import { fingerprintOf, readCrash } from '../../../src/runtime/crashes/crash.ts';
import { fuzzRuns } from '../../fuzz-runs.ts';
import { deathOf, messages } from './logs.ts';

const of = (code: number, ...lines: string[]) => fingerprintOf({ code, lines }, []);
const words = fc.stringMatching(/^z[g-z]{2,6}( z[g-z]{2,6}){0,3}$/);

test.each(Object.keys(messages))('%s tells two bugs apart, but not two keys', name => {
  const all = messages[name].flat().map(each => fingerprintOf(deathOf(each), []));
  const matches = all.map(known => all.map(seen => Number(isSameCrash({ known, seen }))).join(''));
  expect(matches).toEqual(['1100', '1100', '0011', '0011']);
});

test('any further line of an error counts, but none that another thread has logged', () => {
  const names = fc.constantFrom(...Object.keys(messages).filter(name => name.endsWith('lines')));
  const foreign = fc.constantFrom('12:00:01 ERROR lost a peer', '{"level":"info"}', 'tick 7', 'cannot dial 7');
  const property = fc.property(names, words, words, foreign, (name, one, other, logged) => {
    const { output, ...exit } = messages[name][0][0];
    const read = (text: string) => fingerprintOf(deathOf({ ...exit, output: text }), []);
    const known = read(output.replace('the term', one));
    const seen = read(`${logged}\n${output.replace('the term', other)}${logged}`);
    expect(isSameCrash({ known, seen })).toBe(one === other);
    expect(isCoarser({ known: known.earlier[0], seen })).toBe(true);
  });
  fc.assert(property, { numRuns: fuzzRuns(500) });
});

test('further lines hold no credential', () => {
  for (const rest of [['  password: zqx'], ['  password:', '    zqx'], ['  zqx', '  ^']])
    expect(JSON.stringify(of(1, 'Error: bad settings', ...rest, '    at load (/s.js:1:2)'))).not.toContain('zq');
});

test('a silent end is one bug, whatever was logged last', () => {
  const property = fc.property(words, fc.constantFrom(1, 3, 134), (line, code) => {
    const silent = readCrash({ code }, []);
    const logs = [[`${line} done in 3 us`], [`${line} 1`, 'tick', `${line} 2`], [`INFO ${line}`]];
    if (code === 134) logs.push([line], ['k1 not found', line, 'k2 not found']);
    for (const lines of logs) expect(readCrash({ code, lines }, [])).toEqual(silent);
  });
  fc.assert(property, { numRuns: fuzzRuns(200) });
});

test('last words that may be the reason still tell crashes apart', () => {
  const reasons = ['term went backwards', 'checksum mismatch', '*** stack smashing detected ***: terminated'];
  const all = [of(134), ...reasons.map(line => of(134, 'ready', line)), of(1), of(1, 'ready', 'two leaders')];
  expect(new Set(all.map(crashKey)).size).toBe(all.length);
});
