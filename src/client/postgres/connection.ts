/**
 * One connection to PostgreSQL. The driver is pg, which neither retries nor connects again.
 */
import { Socket } from 'node:net';
import { DefiniteError } from '../client.ts';
import { driver } from '../driver.ts';
import type { ConnectOptions } from '../socket.ts';
import { opened, type Result, type SqlConnection } from '../sql/connection.ts';
import { passwordOf, type SqlSettings } from '../sql/settings.ts';
import { isDefinite, onlyReads, unreplicated } from './errors.ts';

/** What is used of the driver. */
interface Pg {
  readonly Client: new (options: Readonly<Record<string, unknown>>) => PgClient;
}
interface PgClient {
  connect(): Promise<void>;
  query(query: Readonly<Record<string, unknown>>): Promise<{
    readonly command: string;
    readonly rowCount: number | null;
    readonly rows: readonly (readonly unknown[])[];
  }>;
  on(event: 'error' | 'end' | 'notice', listener: (problem?: Problem) => void): void;
}
type Problem = Error & { readonly code?: string; readonly severity?: string };

const administrator = 'postgres';

/** Rejects as `opened` does. */
export async function openConnection(
  options: ConnectOptions,
  { user, database }: Pick<SqlSettings, 'user' | 'database'>,
): Promise<SqlConnection> {
  const { Client } = driver('pg', options.directory) as Pg;
  const socket = new Socket();
  const client = new Client({
    host: options.endpoint.host,
    port: options.endpoint.port,
    user: user || administrator,
    password: passwordOf(user),
    database: database || administrator,
    stream: socket,
  });
  const connection = new Connection(client, socket);
  return await opened(connection, () => client.connect(), options);
}

/**
 * In an error that ends the session: the severity as it is in every language. The driver only tells the translated one. No other message
 * contains this, because texts have no null characters.
 */
const endings = ['\0VFATAL\0', '\0VPANIC\0'];

class Connection implements SqlConnection {
  ended = false;
  private readonly client: PgClient;
  private readonly socket: Socket;
  /** Makes the success of the running statement uncertain. */
  private warning: string | null = null;

  constructor(client: PgClient, socket: Socket) {
    this.client = client;
    this.socket = socket;
    const end = (): void => {
      this.ended = true;
    };
    // Before the driver reads it.
    socket.on('data', bytes => {
      if (endings.some(ending => bytes.includes(ending))) this.ended = true;
    });
    client.on('error', end);
    client.on('end', end);
    client.on('notice', notice => {
      if (notice?.code === unreplicated) this.warning = notice.message;
    });
  }

  async query(statement: string, values: readonly (string | number)[] = []): Promise<Result> {
    if (this.ended) throw new DefiniteError('the connection has ended');
    let count = 0;
    const text = statement.replaceAll('?', () => `$${++count}`);
    this.warning = null;
    try {
      const { command, rowCount, rows } = await this.client.query({ text, values, rowMode: 'array' });
      if (statement === 'COMMIT' && command === 'ROLLBACK')
        throw new DefiniteError('the transaction had failed before');
      if (this.warning !== null) throw new Error(this.warning);
      return { rows, changed: rowCount ?? 0 };
    } catch (error) {
      const { code, severity, message } = error as Problem;
      const isOver = this.ended || severity === 'FATAL' || severity === 'PANIC';
      if (isOver || code === onlyReads) this.ended = true;
      throw !isOver && isDefinite(code) ? new DefiniteError(`${message} (${code})`) : error;
    }
  }

  [Symbol.dispose](): void {
    this.ended = true;
    this.socket.destroy();
  }
}
