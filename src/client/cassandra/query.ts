/**
 * One statement of CQL with its values, which are all text, and the rows that it returns.
 */
import { bytes, int16, int32, int8 } from '../wire.ts';
import { type CassandraConnection, opcodes } from './connection.ts';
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

/** Each column is the bytes of a value, and empty for null. */
export type Row = readonly Buffer[];

const flags = { values: 0x01, skipMetadata: 0x02, pagingState: 0x08 };
const hasMorePages = 0x02;
const rowsFollow = 2;

/** Rejects with a `DefiniteError` when the statement had no effect and never will. */
export async function execute(connection: CassandraConnection, query: Query): Promise<readonly Row[]> {
  let page = await requestPage(connection, query, null);
  const pages = [page];
  while (page.next !== null) {
    page = await requestPage(connection, query, page.next);
    pages.push(page);
  }
  return pages.flatMap(({ rows }) => rows);
}

interface Page {
  readonly rows: readonly Row[];
  /** The paging state to continue with; null on the last page. */
  readonly next: Buffer | null;
}

async function requestPage(
  connection: CassandraConnection,
  { statement, condition, values = [], level }: Query,
  pagingState: Buffer | null,
): Promise<Page> {
  const isTransaction = level === 'serial' && condition !== undefined;
  const body = Buffer.concat([
    bytes(Buffer.from(isTransaction ? `${statement} ${condition}` : statement)),
    // A transaction names the level at which it is stored, once the replicas have agreed on it.
    int16(levels[isTransaction ? 'quorum' : level]),
    int8(flags.values | flags.skipMetadata | (pagingState ? flags.pagingState : 0)),
    int16(values.length),
    ...values.map(value => (value === null ? int32(-1) : bytes(Buffer.from(value)))),
    ...(pagingState ? [bytes(pagingState)] : []),
  ]);
  const { opcode, body: answer } = await connection.ask({ opcode: opcodes.query, body });
  if (opcode === opcodes.error) throw refusal(answer, levels[level]);
  if (answer.int32() !== rowsFollow) return { rows: [], next: null };
  const resultFlags = answer.int32();
  const columns = answer.int32();
  const next = (resultFlags & hasMorePages) === 0 ? null : answer.bytes();
  return { rows: answer.list(() => Array.from({ length: columns }, () => answer.bytes())), next };
}
