/**
 * Remembers who asked a pool for a statement or a client.
 */
import { safely } from '../mishaps.ts';
import { placesOf } from '../place.ts';
import { calledFrom, callerOfPool, originOf, takenAt } from './caller.ts';
import type { PgPoolClass } from './driver.ts';

export function recordPools({ prototype: pool }: PgPoolClass): void {
  const { query, connect } = pool;
  pool.query = function recorded(...args) {
    return calledFrom(
      safely(() => originOf(recorded)),
      () => query.apply(this, args),
    );
  };
  pool.connect = function recorded(...args) {
    const [callback] = args;
    const origin = callerOfPool();
    const at = safely(() => (origin ? null : placesOf(recorded)));
    const take = (client: unknown): void => void (client && at && takenAt.set(client, at));
    if (typeof callback !== 'function') {
      const client = connect.apply(this, args) as Promise<unknown>;
      client.then(take, () => {});
      return client;
    }
    return connect.call(this, (...results: unknown[]) => {
      take(results[1]);
      return calledFrom(origin, () => callback(...results) as unknown);
    });
  };
}
