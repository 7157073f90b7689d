/**
 * The faults that a cluster could have had, for the report of what was never tested.
 */

/** A nemesis that has one kind of fault. */
export interface FaultOffer {
  readonly nemesis: string;
  readonly kind: string;
  /** As the nemesis names them: `primaries`, `one`. Empty for a fault that hits no node. */
  readonly targets: readonly string[];
}

/** What a cluster can have. */
export type FaultOffers = (
  cluster: Readonly<Record<'nodes' | 'capabilities', readonly string[]>>,
) => readonly FaultOffer[];
