/**
 * Decides whether some choice of views explains every read of a cell.
 *
 * Each read is linked to what it must have seen. There is a choice only where a value was written twice or a cell removed twice.
 * `guess` finds the views of nearly every valid cell. Otherwise `deduce` adds only the links that have no alternative, so each gap that
 * it cannot close has a direct proof. If it finds none, `search` tries all remaining choices.
 */
import type { Step } from './cell.ts';
import { type Gap, Gaps, type Rules } from './gaps.ts';
import { type Link, type Vertex, Views } from './views.ts';

export interface Solution {
  /** The gaps that cannot be closed. */
  readonly conflicts: readonly Gap[];
  readonly isDecided: boolean;
  readonly views: Views;
}

/** How many steps searches may still check beyond their linear share. */
export interface Allowance {
  steps: number;
}

const linearShare = 20;
const mostRetries = 500;
const optionsInRetry = 6;

export function solve(steps: readonly Step[], rules: Rules, allowance: Allowance): Solution {
  const quick = prepare(steps, rules);
  if (guess(quick.views, quick.gaps)) return { conflicts: [], isDecided: true, views: quick.views };
  const { views, gaps } = prepare(steps, rules);
  const { conflicts, hasChoices } = deduce(views, gaps);
  if (conflicts.length > 0 || !hasChoices) return { conflicts, isDecided: true, views };
  allowance.steps += linearShare * steps.length;
  return search(views, gaps, allowance);
}

/** Links each final read to every acknowledged change. */
function prepare(steps: readonly Step[], rules: Rules): { readonly views: Views; readonly gaps: Gaps } {
  const views = new Views(steps);
  const lastCalls = views.replicas.map(() => -1);
  const finals: Vertex[] = [];
  for (let rank = views.vertices.length - 1; rank >= 0; rank--) {
    const vertex = views.vertices[rank]!;
    const { step, slot } = vertex;
    if (step.isFinal) finals.push(vertex);
    // A later change of the same replica brings this one along.
    if (step.kind === 'read' || !step.isCertain || vertex.return < lastCalls[slot]!) continue;
    if (vertex.isRemembered) lastCalls[slot] = Math.max(lastCalls[slot]!, vertex.call);
    for (const read of finals) views.link([vertex, read]);
  }
  return { views, gaps: new Gaps(views, rules) };
}

/**
 * Takes the first option everywhere. At a dead end it redoes ever more of the latest choices at random, since backtracking would
 * first exhaust those that have nothing to do with it.
 */
function guess(views: Views, gaps: Gaps): boolean {
  const links: Link[] = [];
  const drawBelow = fixedDraws();
  let [stuckAt, retries] = [-1, 0];
  for (let gap = nextGap(views, gaps); gap; gap = nextGap(views, gaps)) {
    const isRetry = gap.at.rank <= stuckAt && drawBelow(10) < 3;
    const options = gaps.options(gap, isRetry ? optionsInRetry : 1);
    if (options.length > 0) {
      const option = options[isRetry ? drawBelow(options.length) : 0]!;
      for (const link of closeGently(gap, option, { views, gaps })) links.push(link);
      continue;
    }
    retries = gap.at.rank > stuckAt ? 1 : retries + 1;
    stuckAt = Math.max(stuckAt, gap.at.rank);
    if (retries > Math.min(mostRetries, views.vertices.length / 10)) return false;
    for (const link of links.splice(-1 - drawBelow(4 + retries)).toReversed()) views.retract(link);
  }
  return true;
}

/** A linear congruential generator. `Random` would load a library at each start of `ordeal check`. */
function fixedDraws(): (bound: number) => number {
  let state = 0;
  return bound => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

/** Adds the preferred links, or others if those would take the explanation of an earlier read away. Returns what it added. */
function closeGently(
  gap: Gap,
  preferred: readonly Link[],
  { views, gaps }: { readonly views: Views; readonly gaps: Gaps },
): readonly Link[] {
  const isHarmless = (links: readonly Link[]): boolean => {
    for (const link of links) views.link(link);
    if (gap.kind !== 'overruled' || (nextGap(views, gaps)?.at.rank ?? Infinity) >= gap.at.rank) return true;
    for (const link of links.toReversed()) views.retract(link);
    nextGap(views, gaps);
    return false;
  };
  const added = isHarmless(preferred) ? preferred : gaps.options(gap, optionsInRetry).find(isHarmless);
  if (added) return added;
  for (const link of preferred) views.link(link);
  return preferred;
}

function deduce(views: Views, gaps: Gaps): { readonly conflicts: readonly Gap[]; readonly hasChoices: boolean } {
  const conflicts: Gap[] = [];
  let hasChoices = false;
  for (let first = nextGap(views, gaps); first; first = nextGap(views, gaps)) {
    views.cursor++;
    let gap: Gap | null = first;
    for (let skipped = 1; gap; gap = gaps.find(first.at, skipped++)) {
      const [only, other] = gaps.options(gap, 2);
      hasChoices ||= other !== undefined;
      if (other) continue;
      if (only) for (const link of only) views.link(link);
      else {
        conflicts.push(gap);
        gap.at.isIgnored = true;
      }
      break;
    }
  }
  return { conflicts, hasChoices };
}

/** After a choice is undone, the cursor arrives at the same gap again, so a choice need only keep its number. */
function search(views: Views, gaps: Gaps, allowance: Allowance): Solution {
  const choices: { readonly links: readonly Link[]; readonly number: number }[] = [];
  let [number, farthest] = [0, 0];
  views.cursor = 0;
  while (allowance.steps > 0) {
    const from = views.cursor;
    const gap = nextGap(views, gaps);
    if (!gap) return { conflicts: [], isDecided: true, views };
    allowance.steps -= 1 + number + views.cursor - from;
    farthest = Math.max(farthest, gap.at.rank);
    const links = gaps.options(gap, number + 1)[number];
    if (links) {
      for (const link of links) views.link(link);
      choices.push({ links, number });
      number = 0;
      continue;
    }
    const last = choices.pop();
    if (!last) return { conflicts: [{ kind: 'impossible', at: views.vertices[farthest]! }], isDecided: true, views };
    for (const link of last.links.toReversed()) views.retract(link);
    number = last.number + 1;
  }
  allowance.steps = 0;
  return { conflicts: [], isDecided: false, views };
}

function nextGap(views: Views, gaps: Gaps): Gap | null {
  for (; views.cursor < views.vertices.length; views.cursor++) {
    const vertex = views.vertices[views.cursor]!;
    const gap = vertex.isIgnored ? null : gaps.find(vertex);
    if (gap) return gap;
  }
  return null;
}
