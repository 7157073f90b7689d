/**
 * Synthetic recordings for tests: each statement is a line, and the lines are in the order in which they ran.
 */
import type { History } from '../../../src/history/history.ts';
import { readApplication } from '../../../src/history/read/application.ts';
import type {
  RecordedChange,
  RecordedStatement,
  RecordedTransaction,
} from '../../../src/history/recorded-transaction.ts';

export type Line = readonly [transaction: string, what: 'commit' | 'rollback' | Partial<RecordedStatement>];

/** Each line takes ten microseconds. A name like `T1@r` belongs to the HTTP request `r`. */
export function recording(...lines: readonly Line[]): History {
  const open = new Map<string, RecordedStatement[]>();
  const transactions: RecordedTransaction[] = [];
  lines.forEach(([name, what], at) => {
    const [from, to] = [at * 10, at * 10 + 9];
    const statements = open.get(name) ?? [];
    open.set(name, statements);
    if (typeof what === 'object') {
      statements.push({
        at: [`${name}:${at}`],
        from,
        to,
        isSeen: true,
        reads: [],
        conditions: [],
        writes: [],
        ...what,
      });
      return;
    }
    const request = name.split('@')[1];
    const connection = [...open.keys()].indexOf(name);
    const outcome = what === 'commit' ? 'ok' : 'fail';
    const whose = request === undefined ? {} : { request };
    transactions.push({ transaction: 1, connection, outcome, end: [from, to], ...whose, statements });
  });
  return historyOf(transactions);
}

export function historyOf(transactions: readonly RecordedTransaction[]): History {
  const blocks = transactions.map((transaction, at) => ({
    bytes: Buffer.from(`${JSON.stringify(transaction)}\n`),
    final: at === transactions.length - 1,
  }));
  return readApplication('recording', blocks);
}

export function reads(row: string, version: string | null, columns?: readonly string[]): Partial<RecordedStatement> {
  return { reads: [[row, version]], ...(columns ? { columns } : {}) };
}

export function updates(row: string, version: string, change: Partial<RecordedChange>): Partial<RecordedStatement> {
  const where = { table: row.split(' ')[0]!, equals: {}, tests: [] };
  const rest = { inserted: null, sets: change.given ?? [], given: [], checks: ['id'] };
  return { writes: [[row, version]], change: { kind: 'update', where, ...rest, ...change } };
}
