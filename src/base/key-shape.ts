/** The shape of a key-value workload whose keys live for the whole run. */
export interface KeyShape {
  readonly keys: number;
  /** 0 uses all keys alike. At 1, the popularity of a key is inversely proportional to its rank, as in Zipf's law. */
  readonly skew: number;
  /** The share of reads, besides the one before each delete. */
  readonly reads: number;
  /** The share of deletes among the changes. */
  readonly deletes: number;
  /** Values have up to this size. 0 stands for plain numbers. */
  readonly bytes: number;
  /** Values become smaller rather than exceed this rate, since a full disk is a fault of its own. @default no limit */
  readonly bytesPerSecond?: number;
}

export const mostShapedKeys = 1_000_000;

/** The sizes of values that a survey tries, and from which an audit chooses. */
export const valueSizes: readonly number[] = [100, 1_000, 10_000, 100_000];

export const shapePresets = {
  'old-keys': { keys: 100, skew: 0.5, reads: 0.5, deletes: 0.2, bytes: 0 },
  'hot-key': { keys: 1, skew: 0, reads: 0.9, deletes: 0, bytes: 0 },
  overwrite: { keys: 1_000, skew: 0, reads: 0.2, deletes: 0.4, bytes: 1_000 },
  grow: { keys: 10_000, skew: 0, reads: 0.1, deletes: 0.05, bytes: 10_000 },
} as const satisfies Record<string, KeyShape>;

export type ShapeName = keyof typeof shapePresets;
