/**
 * Makes register values large in the store while the history keeps small numbers: 7 is stored as `[7, 7, ..., 7]`.
 * A value that comes back truncated or mixed is recorded as it is, so the checker reports a value that was never written.
 */
import type { Client } from '../client/client.ts';
import type { OpenSystem } from '../system/system.ts';

/** Affects clients that connect from now on. */
export function padValues(open: OpenSystem, valueBytes: number): void {
  const copies = (value: number): number => Math.ceil(valueBytes / `${value},`.length);
  const pad = (value: unknown): unknown =>
    typeof value === 'number' ? Array.from({ length: copies(value) }, () => value) : value;
  const strip = (value: unknown): unknown => {
    if (!Array.isArray(value)) return value;
    const [first] = value as readonly unknown[];
    return typeof first === 'number' && value.length === copies(first) && value.every(each => each === first)
      ? first
      : value;
  };
  const [connect, replica] = [open.connect.bind(open), open.replica?.bind(open)];
  open.connect = async (node, process): Promise<Client> => {
    const client = await connect(node, process);
    return {
      get ended() {
        return client.ended === true && !client.hasPendingError;
      },
      async invoke(invocation, context) {
        const { f, value } = invocation;
        const completion = await client.invoke(
          { ...invocation, value: Array.isArray(value) ? value.map(pad) : pad(value) },
          context,
        );
        return completion.value === undefined
          ? completion
          : { ...completion, value: f === 'read' ? strip(completion.value) : value };
      },
      [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
    };
  };
  if (!replica) return;
  open.replica = async node => {
    const copy = await replica(node);
    return copy && Object.fromEntries(Object.entries(copy).map(([key, value]) => [key, strip(value)]));
  };
}
