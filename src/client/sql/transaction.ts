/**
 * A transaction: statements between BEGIN and COMMIT.
 *
 * Whatever goes wrong before COMMIT is sent is definite, because a database rolls back what nobody has committed. Afterwards, only an
 * answer that is known to mean so proves that nothing happened.
 *
 * Some transactions are rolled back on purpose: otherwise nobody could see whether others read what was never committed.
 */
import type { Random } from '../../base/random.ts';
import { type Clock, sleep } from '../../base/time.ts';
import { DefiniteError, withoutEffect } from '../client.ts';
import type { SqlConnection } from './connection.ts';
import type { SqlSettings } from './settings.ts';

export interface TransactionOptions {
  readonly connection: SqlConnection;
  readonly clock: Clock;
  readonly settings: SqlSettings;
  /** Draws for the next transaction, which has a number of its own. */
  readonly next: () => Random;
}

/** Returns what the steps have returned, each of which has draws of its own. Rejects as a client does. */
export async function inTransaction<T>(
  { connection, clock, settings, next }: TransactionOptions,
  steps: readonly ((draw: Random) => Promise<T>)[],
  { writes = true } = {},
): Promise<readonly T[]> {
  const random = next();
  const pauseMs = Number(settings.pause);
  const rollbackShare = writes ? Number(settings.rollbacks) / 100 : 0;
  const results: T[] = [];
  const pauses = random.fork('pauses');
  const beforeCommit = async (): Promise<void> => {
    await connection.query('BEGIN');
    for (const [at, step] of steps.entries()) {
      results.push(await step(random.fork('access', at)));
      if (pauseMs > 0) await sleep(clock, pauses.fraction() * pauseMs);
    }
    if (random.fork('end').chance(rollbackShare)) throw new DefiniteError('rolled back on purpose');
  };
  try {
    await withoutEffect(beforeCommit());
    await connection.query('COMMIT');
  } catch (error) {
    // Some errors leave the transaction open, and the next BEGIN would commit it. So a connection that cannot roll back is closed.
    if (!connection.ended) await connection.query('ROLLBACK').catch(() => connection[Symbol.dispose]());
    throw error;
  }
  return results;
}
