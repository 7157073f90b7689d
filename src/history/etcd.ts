/** The operations that a report of etcd's robustness tests is read as. */
export const etcdFunctions = {
  range: 'etcd-range',
  txn: 'etcd-txn',
  leaseGrant: 'etcd-lease-grant',
  leaseRevoke: 'etcd-lease-revoke',
  compact: 'etcd-compact',
  defragment: 'etcd-defragment',
  watch: 'etcd-watch',
} as const;

/** A long value is recorded as its hash. */
export type EtcdValue = string | number;
/** The version is 0 if it was not recorded. */
export type EtcdRow = readonly [key: string, value: EtcdValue, modRevision: number, version: number];

export interface EtcdRange {
  readonly get: string;
  /** Exclusive. Missing for a single key. */
  readonly end?: string;
  readonly limit?: number;
  readonly keysOnly?: boolean;
}

export type EtcdStep =
  | EtcdRange
  | { readonly put: string; readonly value: EtcdValue; readonly lease?: string }
  | { readonly delete: string };

export interface EtcdRequest {
  readonly compare?: readonly (readonly [key: string, target: 'mod' | 'version', expected: number])[];
  /** A range request has one step. */
  readonly steps?: readonly EtcdStep[];
  readonly otherwise?: readonly EtcdStep[];
  /** The revision to read or to compact. */
  readonly at?: number;
  readonly lease?: string;
}

/** For a delete, `count` is the number of deleted keys. */
export interface EtcdResult {
  readonly rows?: readonly EtcdRow[];
  readonly count?: number;
}

export interface EtcdResponse {
  /** Missing where etcd does not promise the current one. */
  readonly revision?: number;
  readonly compareFailed?: boolean;
  readonly results?: readonly EtcdResult[];
  /** The request was rejected because its revision had been compacted. */
  readonly compacted?: boolean;
}

export interface EtcdWatch {
  readonly key: string;
  readonly isPrefix: boolean;
  /** 0 for the next revision. */
  readonly from: number;
}

export interface EtcdEvent {
  readonly revision: number;
  readonly key: string;
  /** Null for a deletion. */
  readonly value: EtcdValue | null;
  readonly isCreate?: boolean;
  readonly previous?: EtcdRow;
}

/** The output of a watch is a list of these: a batch of events, or the revision of a progress notification. */
export type EtcdDelivery = readonly EtcdEvent[] | number;
