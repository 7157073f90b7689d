/**
 * The streams in which the workloads keep their data, as JetStream describes them.
 *
 * A `lin-kv` is a key-value bucket: a stream that keeps the last message of each subject. A `g-set` is a stream with a subject
 * for each element, so that its leader can list them all at once.
 */

import type { JsonObject } from '../../base/json-object.ts';
import type { Key } from '../../base/names.ts';
import { parsed } from '../stored-json.ts';

interface Stream {
  readonly name: string;
  /** What the subjects of the stream begin with. */
  readonly prefix: string;
}

export const streams = {
  'lin-kv': { name: 'KV_ordeal', prefix: '$KV.ordeal.' },
  'g-set': { name: 'ordeal-set', prefix: 'ordeal.set.' },
} as const satisfies Readonly<Record<string, Stream>>;

export function streamOf(workload: string): Stream {
  return streams[workload as keyof typeof streams];
}

export function configurationOf(workload: string, replicas: number): JsonObject {
  const { name, prefix } = streamOf(workload);
  return {
    name,
    subjects: [`${prefix}>`],
    num_replicas: replicas,
    storage: 'file',
    max_msgs_per_subject: 1,
    allow_direct: true,
  };
}

/** A subject has words between dots, without spaces and wildcards. */
export function keySubject(key: Key | null): string {
  const word = encodeURIComponent(String(key)).replaceAll('.', '%2E').replaceAll('*', '%2A');
  return `${streams['lin-kv'].prefix}${word}`;
}

export function elementSubject(element: unknown): string {
  return `${streams['g-set'].prefix}${Buffer.from(JSON.stringify(element)).toString('base64url')}`;
}

export function elementOf(subject: string): unknown {
  return parsed(Buffer.from(subject.slice(streams['g-set'].prefix.length), 'base64url').toString());
}
