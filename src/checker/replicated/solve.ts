/**
 * Decides whether some choice of views explains every read of a cell.
 *
 * The first pass adds only links without an alternative, so each gap that it cannot close is an anomaly with a direct proof. Choices
 * remain where a value was written twice or a cell removed twice. A second pass searches those, which rarely needs to backtrack.
 */
import { groupBy } from '../../base/group-by.ts';
import type { Step } from './cell.ts';
import { type Gap, Gaps, type Rules } from './gaps.ts';
import { latestBefore, type Link, Views } from './views.ts';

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

export function solve(steps: readonly Step[], rules: Rules, allowance: Allowance): Solution {
  const views = new Views(steps.filter(({ operation }) => operation.outcome !== 'fail'));
  const gaps = new Gaps(views, rules);
  linkFinalReads(views);
  const { conflicts, hasChoices } = deduce(views, gaps);
  if (conflicts.length > 0 || !hasChoices) return { conflicts, isDecided: true, views };
  allowance.steps += linearShare * steps.length;
  return { ...search(views, gaps, allowance), views };
}

/** A final read has seen every acknowledged change. */
function linkFinalReads(views: Views): void {
  const changes = views.vertices.filter(({ step }) => step.kind !== 'read' && step.isCertain);
  const finals = views.vertices.filter(({ step }) => step.isFinal);
  for (const own of groupBy(changes, ({ slot }) => slot).values()) {
    for (const read of finals) {
      const latest = own[0]!.isRemembered ? latestBefore(own, read.call) : own.filter(each => each.return < read.call);
      for (const change of latest) views.link([change, read]);
    }
  }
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
        views.ignored.add(gap.at);
      }
      break;
    }
  }
  return { conflicts, hasChoices };
}

/** After a choice is undone, the cursor arrives at the same gap again, so a choice need only keep its number. */
function search(views: Views, gaps: Gaps, allowance: Allowance): Omit<Solution, 'views'> {
  const choices: { readonly links: readonly Link[]; readonly number: number }[] = [];
  let [number, farthest] = [0, 0];
  views.cursor = 0;
  while (allowance.steps > 0) {
    const from = views.cursor;
    const gap = nextGap(views, gaps);
    if (!gap) return { conflicts: [], isDecided: true };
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
    if (!last) return { conflicts: [{ kind: 'impossible', at: views.vertices[farthest]! }], isDecided: true };
    for (const link of last.links.toReversed()) views.retract(link);
    number = last.number + 1;
  }
  allowance.steps = 0;
  return { conflicts: [], isDecided: false };
}

function nextGap(views: Views, gaps: Gaps): Gap | null {
  for (; views.cursor < views.vertices.length; views.cursor++) {
    const vertex = views.vertices[views.cursor]!;
    const gap = views.ignored.has(vertex) ? null : gaps.find(vertex);
    if (gap) return gap;
  }
  return null;
}
