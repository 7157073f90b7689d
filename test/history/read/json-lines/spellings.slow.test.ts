import { describe, expect, test } from 'vitest';
import { Spellings, unknown } from '../../../../src/history/read/json-lines/spellings.ts';

describe('the cache of spellings', () => {
  test('finds the bytes that were added, even when hashes collide', () => {
    const spellings = new Spellings();
    const texts = ['', 'a', 'b', 'ab', '"ab"', 'x'.repeat(100), `${'x'.repeat(99)}y`, 'é'];
    for (const [id, text] of texts.entries()) {
      const bytes = Buffer.from(`<${text}>`);
      expect(spellings.find(7, bytes, 1, bytes.length - 1)).toBe(unknown);
      spellings.add(7, bytes, 1, bytes.length - 1, id * 3);
    }
    for (const [id, text] of texts.entries()) {
      const bytes = Buffer.from(`--${text}--`);
      expect(spellings.find(7, bytes, 2, bytes.length - 2)).toBe(id * 3);
      expect(spellings.find(8, bytes, 2, bytes.length - 2)).toBe(unknown);
    }
  });

  test('may forget bytes when there are many, but never confuses them', () => {
    const spellings = new Spellings();
    const added: Buffer[] = [];
    const tally = { known: 0, forgotten: 0 };
    for (let id = 0; id < 20_000; id++) {
      const bytes = Buffer.from(`${id}${id % 10 === 0 ? '.'.repeat(30_000) : ''}`);
      added.push(bytes);
      spellings.add(id & 0xff, bytes, 0, bytes.length, id);
      expect(spellings.find(id & 0xff, bytes, 0, bytes.length)).toBe(id);
      const earlier = Math.max(0, id - 101);
      const before = added[earlier] as Buffer;
      const found = spellings.find(earlier & 0xff, before, 0, before.length);
      if (found !== unknown) expect(found).toBe(earlier);
      tally[found === unknown ? 'forgotten' : 'known']++;
    }
    expect(Math.min(tally.known, tally.forgotten)).toBeGreaterThan(300);
  });

  test('does not keep very long values', () => {
    const spellings = new Spellings();
    const bytes = Buffer.alloc(1_000_000, 'x');
    spellings.add(1, bytes, 0, bytes.length, 5);
    expect(spellings.find(1, bytes, 0, bytes.length)).toBe(unknown);
  });
});
