/**
 * Checks the turns of the quorum proof that cut links.
 *
 * Few stores promise progress under every broken network, so a stall fails only behind a clean isolation, and only if that is required.
 * A store that does not work again once the links are restored always fails.
 */
import { countOf, enumerate } from '../base/text.ts';
import { formatNanos } from '../base/time.ts';
import type { CutTurn, ProbeAttempt, QuorumRecord } from '../history/liveness.ts';

export interface CutsResult {
  readonly summary: string;
  /** Set if the store has failed. */
  readonly attempts?: readonly ProbeAttempt[];
  /** Whether the summary describes a stall that does not change the verdict. */
  readonly isStall?: boolean;
}

export function checkCuts({ basis, cuts = [] }: QuorumRecord): CutsResult | null {
  const stuck = cuts.find(({ unrecovered }) => unrecovered);
  if (stuck?.unrecovered) {
    const nodes = enumerate(stuck.unrecovered.map(({ node }) => node));
    return { summary: `${nodes} did not work again after ${linksInWords(stuck)}`, attempts: stuck.unrecovered };
  }
  const stalled = cuts.find(({ result }) => result !== 'ok');
  if (!stalled) return cuts.length === 0 ? null : { summary: progressInWords(cuts) };
  const summary = stallInWords(stalled);
  if (stalled.shape !== 'isolated' || basis === 'failover') return { summary, isStall: true };
  if (basis === 'required') return { summary, attempts: stalled.attempts };
  return { summary: `the store depends on ${enumerate(stalled.outside)}, which only quorum: required forbids` };
}

function progressInWords(cuts: readonly CutTurn[]): string {
  const { length } = cuts.filter(({ tookEffect }) => tookEffect);
  if (length === 0) return 'progress during partitions was not tested: no cut dropped a message';
  return `a connected majority kept writing during ${countOf(length, 'partition')}`;
}

function stallInWords(turn: CutTurn): string {
  const { result, majority, outage, elapsed } = turn;
  const what =
    result === 'no-write'
      ? `accepted no write for ${formatNanos(outage)}`
      : `still failed some writes after ${formatNanos(elapsed)}`;
  return `the connected majority ${majority.join('+')} ${what} while ${linksInWords(turn)}`;
}

function linksInWords({ shape, outside, leader, links }: CutTurn): string {
  const leading = leader === undefined ? '' : `, with ${leader} as the leader`;
  if (shape === 'isolated') return `${outside.join('+')} was isolated${leading}`;
  const names = enumerate(links.map(({ from, to }) => `${from}→${to}`));
  return `${names} ${links.length === 1 ? 'was' : 'were'} cut${leading}`;
}
