/**
 * One statement of CQL with its values, which are all text, and the rows that it returns.
 */
import type { CassandraConnection } from './connection.ts';
import { refusal } from './errors.ts';

/** How many replicas must answer, or, for `serial`, that they must agree by Paxos. */
export const levels = { one: 1, quorum: 4, all: 5, serial: 8 } as const;
export type Level = keyof typeof levels;

export interface Query {
  readonly statement: string;
  /** Makes a change at the level `serial` a lightweight transaction, and is left out at the others. */
  readonly condition?: string;
  /** For the question marks in the statement and in the condition. */
  readonly values?: readonly (string | null)[];
  readonly level: Level;
}

/** Returns the first column of all rows. Rejects with a `DefiniteError` when the statement had no effect and never will. */
export async function execute(
  connection: CassandraConnection,
  { statement, condition, values = [], level }: Query,
): Promise<readonly unknown[]> {
  const isTransaction = level === 'serial' && condition !== undefined;
  const request = {
    statement: isTransaction ? `${statement} ${condition}` : statement,
    // A transaction names the level at which it is stored, once the replicas have agreed on it.
    consistency: levels[isTransaction ? 'quorum' : level],
    values,
  };
  const column: unknown[] = [];
  let pageState: Buffer | undefined;
  do {
    const { error, rows = [], meta } = await connection.ask({ ...request, pageState });
    if (error) throw refusal(error, levels[level]);
    for (const row of rows) column.push(row.get(0));
    pageState = meta?.pageState;
  } while (pageState);
  return column;
}
