/**
 * What is taken for a history of transactions.
 */
import { expect, test } from 'vitest';
import { isolation } from '../../../src/checker/transactions/isolation.ts';
import { thrownWith } from '../../checked-text.ts';
import { Story, type Told } from '../story.ts';
import { shortVerdict } from '../verdicts.ts';

function verdict(writer: Told, reader: Told): string {
  const story = new Story('mine')
    .run('n1', 'txn', { ...writer, input: [['append', 'x', 1]], output: [['append', 'x', 1]] })
    .run('n1', 'txn', { ...reader, input: [['r', 'x', null]], output: [['r', 'x', [1]]] });
  return shortVerdict(isolation('lists', ['strict-serializable']), story.foreign());
}

test('transactions under several keys are refused, and not taken for those of one database', () => {
  expect(
    thrownWith(() => verdict({ key: 'a' }, { key: 'b' }), { code: 'UNSUPPORTED_OPERATION' }).message,
  ).toMatchInlineSnapshot(`"transactions are checked together, but #0 has the key a, and others do not"`);
  expect(thrownWith(() => verdict({}, { key: 'b' }), { code: 'UNSUPPORTED_OPERATION' }).message).toMatchInlineSnapshot(
    `"transactions are checked together, but #1 has the key b, and others do not"`,
  );
});

test('a key may be the same for all transactions, or name the only one that is accessed, as in a final read', () => {
  expect([verdict({ key: 'a' }, { key: 'a' }), verdict({}, { key: 'x' })]).toEqual(['valid', 'valid']);
});
