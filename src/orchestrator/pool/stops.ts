/**
 * The three ways in which a command ends its runs early, from the mildest. Whatever the reason, they travel under these names.
 * A plain `signal` is the user's interruption.
 */
export interface Stops {
  /** No run starts. Those under way go on. */
  readonly noNewRuns: AbortSignal;
  /** A run ends its main phase, and is checked as usual. If it is still starting, it is discarded. */
  readonly wrapUp: AbortSignal;
  /** A run is stopped, and counts only if it has found something. No budget does this to a run that could still fail a passing command. */
  readonly discard: AbortSignal;
}
