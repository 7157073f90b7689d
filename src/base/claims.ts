/**
 * The vocabulary of claims: what a store guarantees, and under which families of faults.
 * A store claims every guarantee under every fault, apart from the exceptions that it lists.
 */

export const guarantees = {
  durability: 'acknowledged writes survive',
  consistency: 'responses satisfy the consistency or isolation level',
  integrity: 'responses are well formed and contain only data that was written',
  convergence: 'replicas agree after healing',
  recovery: 'no node crashes, and the store accepts writes after healing',
} as const;

export type Guarantee = keyof typeof guarantees;
export const guaranteeNames = Object.keys(guarantees) as readonly Guarantee[];

/** Each fault kind names its family. `none` stands for runs without faults. */
export const faultFamilies = [
  'none',
  'partition',
  'crash',
  'pause',
  'power-loss',
  'network',
  'clients',
  'disk',
  'data-loss',
  'resources',
  'clock',
  'maintenance',
  'custom',
] as const;

export type FaultFamily = (typeof faultFamilies)[number];

export interface FaultNames {
  readonly kind: string;
  readonly family: FaultFamily;
  /** A second kind, such as the torn write that follows a crash point. */
  readonly alsoInjects?: string;
}

export interface Claims {
  readonly except: readonly ClaimException[];
  /** The exits that it makes on purpose. The node is restarted, and every guarantee still applies. @default none */
  readonly exits?: readonly ExitClaim[];
  /** Whether the store also recovers from the crash states that only POSIX allows. @default false */
  readonly posix?: boolean;
  /** The clock that its timers and leases follow. Only `wall-clock` excuses those that are late after a clock fault. @default 'monotonic' */
  readonly expiry?: 'monotonic' | 'wall-clock';
  /** The fraction by which a node's clocks may run fast or slow. @default 0.0005 */
  readonly drift?: number;
}

export interface ClaimException {
  /** Giving up durability also gives up consistency, because reads then miss acknowledged writes. */
  readonly guarantees: readonly Guarantee[];
  /** Fault families or kinds. @default always, even without faults */
  readonly under?: readonly string[];
  /** Whether it applies only if the faults of the run, taken together, hit at least half of the nodes, or more than the store tolerates. @default false */
  readonly majority?: boolean;
  /** @default all */
  readonly workloads?: readonly string[];
  readonly reason: string;
}

export interface ExitClaim {
  readonly codes: readonly number[];
  /** Fault families or kinds. */
  readonly under: readonly string[];
}

export function isUnder(under: readonly string[], { kind, family, alsoInjects }: FaultNames): boolean {
  return under.some(name => name === kind || name === family || name === alsoInjects);
}

export const strongClaims: Claims = { except: [] };

/**
 * Values that an audit may try for settings that must not affect correctness. Episodes that want much background work in the store
 * take the first value of each, and those that want little take the last.
 */
export type Tuning = Readonly<Record<string, readonly string[]>>;
