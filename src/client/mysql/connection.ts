/**
 * One connection to MySQL or MariaDB. The driver is mysql2, which neither retries nor connects again.
 */
import { connect, type Socket } from 'node:net';
import type Mysql from 'mysql2';
import { DefiniteError } from '../client.ts';
import { driver } from '../driver.ts';
import type { ConnectOptions } from '../socket.ts';
import { opened, type Result, type SqlConnection } from '../sql/connection.ts';
import { passwordOf, type SqlSettings } from '../sql/settings.ts';
import { isDefinite } from './errors.ts';

/** Rejects as `opened` does. `database` may be empty. */
export async function openConnection(
  options: ConnectOptions,
  { user, database }: Pick<SqlSettings, 'user' | 'database'>,
): Promise<SqlConnection> {
  const { createConnection } = driver('mysql2', options.directory) as typeof Mysql;
  const { host, port } = options.endpoint;
  const socket = connect({ host, port, noDelay: true });
  const driven = createConnection({
    stream: socket,
    user: user || 'root',
    password: passwordOf(user),
    database,
    rowsAsArray: true,
  });
  const connection = new Connection(driven, socket);
  const connected = (): Promise<void> =>
    new Promise((resolve, reject) => driven.connect(error => (error ? reject(error) : resolve())));
  return await opened(connection, connected, options);
}

class Connection implements SqlConnection {
  ended = false;
  private readonly driven: Mysql.Connection;
  private readonly socket: Socket;

  constructor(driven: Mysql.Connection, socket: Socket) {
    this.driven = driven;
    this.socket = socket;
    const end = (): void => {
      this.ended = true;
    };
    driven.on('error', end).on('end', end);
  }

  async query(statement: string, values: readonly (string | number)[] = []): Promise<Result> {
    if (this.ended) throw new DefiniteError('the connection has ended');
    return await new Promise((resolve, reject) => {
      this.driven.query(statement, [...values], (error, answer) => {
        if (error === null) {
          const rows = Array.isArray(answer) ? (answer as unknown as Result['rows']) : [];
          return resolve({ rows, changed: (answer as Mysql.ResultSetHeader).affectedRows ?? 0 });
        }
        if (error.fatal) this.ended = true;
        reject(isDefinite(error.errno) ? new DefiniteError(`${error.message} (${error.errno})`) : error);
      });
    });
  }

  /** The driver's own `destroy` waits for the server, and forgets the running statement. */
  [Symbol.dispose](): void {
    this.ended = true;
    this.socket.destroy();
  }
}
