/**
 * Elements that a node has returned and later does not return any more. Only for broadcasts, where a node returns what it has
 * received itself.
 *
 * When a read begins after an earlier one of the same node has ended, and no fault can have made the node forget in between,
 * it must return everything that the earlier one returned. So an element is known from the first answer that has it:
 *
 *     read A {1,2} |---|
 *     read B {1,3}       |---|      2 was known when B began, and B lacks it
 */
import { groupBy } from '../../base/group-by.ts';
import { showValue } from '../../base/text.ts';
import type { Anomalies } from '../../checker/anomalies/anomalies.ts';
import { atNode } from '../../checker/anomalies/words.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { forgettingSpans, stretchOf } from '../shared/forgetting.ts';
import type { SetObservations, SetRead } from './observations.ts';

/** Reports each element once for each node. */
export function findVanished(history: History, seen: SetObservations, anomalies: Anomalies<'vanished-element'>): void {
  for (const [node, reads] of groupBy(seen.reads, read => read.operation.node)) {
    if (node === null) continue;
    const spans = forgettingSpans(history, { node, heldIn: 'memory' });
    const stretches = groupBy(reads, ({ operation }) =>
      stretchOf(spans, { begin: operation.call, end: operation.return }),
    );
    const reported = new Set<number>();
    for (const [stretch, group] of stretches) {
      if (stretch === null) continue;
      for (const { id, before, after } of vanishedIn(group)) {
        const element = seen.elements[id];
        if (element === undefined || reported.has(id)) continue;
        reported.add(id);
        anomalies.add('vanished-element', () => ({
          explanation:
            `${atNode(before)} responded to a read with ${showValue(element.value)} among the elements; ` +
            `its later response (#${after.id}) lacks it. Nothing is ever removed, and ${node} cannot have forgotten it.`,
          operations: [...(element.addition === null ? [] : [element.addition.id]), before.id, after.id],
          variant: 'at-node',
        }));
      }
    }
  }
}

/** Each element that one read has and a later one lacks. The reads are in order of invocation. */
function* vanishedIn(reads: readonly SetRead[]): Generator<{ id: number; before: Operation; after: Operation }> {
  const firstShown = firstReads(reads);
  let known = [...firstShown].toSorted(([, left], [, right]) => left.return - right.return);
  for (const { operation, elements } of reads) {
    const shown = new Set(elements);
    for (const [id, before] of known) {
      if (before.return >= operation.call) break;
      if (shown.has(id)) continue;
      firstShown.delete(id);
      yield { id, before, after: operation };
    }
    // Vanished elements are not looked for again, so a broken store takes no longer to check than a correct one.
    if (firstShown.size < known.length) known = known.filter(([id]) => firstShown.has(id));
  }
}

/** For each element, the read that ended first among those that returned it. */
function firstReads(reads: readonly SetRead[]): Map<number, Operation> {
  const first = new Map<number, Operation>();
  for (const { operation, elements } of reads) {
    for (const id of elements) {
      const before = first.get(id);
      if (before === undefined || operation.return < before.return) first.set(id, operation);
    }
  }
  return first;
}
