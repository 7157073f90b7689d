/**
 * The files beside the log of a node. They are only appended to and hold no offsets, so that the parts of all three which were
 * written in the same interval still match.
 */

/** Each line is `MILLISECONDS BYTES`: when, since 1970, so many more bytes of the log arrived. */
export function arrivalsFile(log: string): string {
  return log.replace(/(\.log)?$/, '.times');
}

/** Each line is a `UsageEntry`. */
export function usageFile(log: string): string {
  return log.replace(/(\.log)?$/, '.usage.jsonl');
}

export interface Usage {
  /** Since the node was started. */
  readonly cpuMs: number;
  readonly memoryBytes: number;
}

/** `at` is in milliseconds since 1970. */
export type UsageEntry = { readonly at: number } & (Usage | { readonly event: 'start' | 'end' });
