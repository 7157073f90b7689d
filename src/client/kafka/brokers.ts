/**
 * The brokers as one client reaches them: its own one says who leads a partition, and the request goes there.
 *
 * It asks before each operation. So the client of a broker that was cut off goes on writing to a leader that the others have
 * replaced, and the clients of the others follow the new one at once.
 */
import { addTo } from '../../base/group-by.ts';
import { withoutEffect } from '../client.ts';
import { type Connections, connectionsBy } from '../socket-connection.ts';
import type { KafkaConnection } from './connection.ts';
import { coordinator, metadata } from './requests.ts';

export class Brokers implements Disposable {
  private readonly own: KafkaConnection;
  private readonly others: Connections<KafkaConnection>;

  /** `open` connects to the broker that names this address as its own. */
  constructor(own: KafkaConnection, open: (address: string) => Promise<KafkaConnection>) {
    this.own = own;
    this.others = connectionsBy(open);
  }

  get ended(): boolean {
    return this.own.ended;
  }

  /** The leaders of these partitions. Rejects with a `DefiniteError` when there is none, or when it cannot be reached. */
  leadersOf(partitions: readonly number[]): Promise<ReadonlyMap<KafkaConnection, readonly number[]>> {
    return withoutEffect(this.findLeaders(partitions));
  }

  /** The broker that keeps the committed offsets. Rejects as `leadersOf` does. */
  coordinator(): Promise<KafkaConnection> {
    return withoutEffect(coordinator(this.own).then(address => this.others.to(address)));
  }

  [Symbol.dispose](): void {
    this.own[Symbol.dispose]();
    this.others[Symbol.dispose]();
  }

  private async findLeaders(wanted: readonly number[]): Promise<ReadonlyMap<KafkaConnection, readonly number[]>> {
    const { brokers, partitions } = await metadata(this.own);
    const led = new Map<KafkaConnection, number[]>();
    for (const partition of wanted) {
      const address = brokers.get(partitions.get(partition)?.leader ?? -1);
      if (address === undefined) throw new Error(`partition ${partition} has no leader`);
      addTo(led, await this.others.to(address), partition);
    }
    return led;
  }
}
