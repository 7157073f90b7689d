/** PostgreSQL's maintenance statements, on one of the workload's tables at a time. All of them preserve open snapshots. */
import { ownName } from '../namespace.ts';
import type { Task, TaskContext, Tasks } from '../protocol.ts';
import type { SqlConnection } from '../sql/connection.ts';
import { someTable } from '../sql/some-table.ts';

export function postgresTasks<S>(connect: (context: TaskContext<S>) => Promise<SqlConnection>): Tasks<S> {
  /** `$` stands for the table. */
  const onTable = (...statements: readonly string[]): Task<S> => ({
    async run(context) {
      using connection = await connect(context);
      const { random } = context;
      // On a table of another owner, VACUUM only warns.
      const tables =
        'SELECT tablename FROM pg_tables WHERE schemaname = current_schema() AND tableowner = current_user';
      const statement = random
        .pick(statements)
        .replaceAll('$', await someTable(connection, { tables, prefix: ownName(context), random }));
      await connection.query(statement);
      return statement;
    },
  });
  return {
    checkpoint: {
      async run(context) {
        using connection = await connect(context);
        await connection.query('CHECKPOINT');
        return 'CHECKPOINT';
      },
    },
    compact: onTable('VACUUM $', 'VACUUM (FREEZE, ANALYZE) $'),
    defragment: onTable('VACUUM FULL $'),
    cluster: onTable('CLUSTER $ USING $_pkey'),
    reindex: onTable('REINDEX TABLE $', 'REINDEX TABLE CONCURRENTLY $'),
  };
}
