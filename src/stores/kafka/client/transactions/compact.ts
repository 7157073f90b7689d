/** Requests in the compact encoding, which the driver provides. Their headers end with tagged fields. */
import type * as Kafka from '@platformatic/kafka';
import type { KafkaConnection } from '../connection.ts';
import { library } from '../library.ts';

type Api = Readonly<Record<'api' | 'version', number>>;

export const newRequest = (): Kafka.Writer => library().Writer.create().appendTaggedFields();

/** Returns all that follows the correlation id. */
export async function exchange(broker: KafkaConnection, api: Api, body: Kafka.Writer): Promise<Kafka.Reader> {
  const raw = await broker.ask({ ...api, fields: [body.appendTaggedFields().buffer] });
  return library().Reader.from(raw.take(raw.left));
}

/** For responses that begin with a throttle time. Returns the rest. */
export async function ask(broker: KafkaConnection, api: Api, body: Kafka.Writer): Promise<Kafka.Reader> {
  const response = await exchange(broker, api, body);
  response.readTaggedFields();
  response.readInt32();
  return response;
}

export function byPartition<T>(response: Kafka.Reader, read: () => T): ReadonlyMap<number, T> {
  const topics = response.readArray(() => {
    response.readString();
    return response.readArray(() => [response.readInt32(), read()] as const);
  });
  return new Map(topics.flat());
}
