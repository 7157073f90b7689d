/** Changes of a counter that return its value. Unless their name says otherwise, that is taken for the new value. */
import { rewritten } from '../../history/columns/rewrite.ts';
import type { History } from '../../history/history.ts';
import { addAndGet } from '../../model/counted.ts';
import { changeOf, counter } from '../../model/counter.ts';
import { nameIn } from '../../model/synonyms.ts';

const [previous, next] = [/^(get|fetch)[-_]?(and[-_]?)?(?=add|inc|dec)/, /[-_]?and[-_]?get$/];

export interface Counted {
  readonly history: History;
  /** The functions whose names do not say which value they return, each with the counter's name for it. */
  readonly guessed: readonly (readonly [string, string])[];
}

export function withReturnedCounts(history: History): Counted {
  const names = new Map(
    history.operations.functions.map(f => [f, nameIn(counter, f.replace(previous, '').replace(next, ''))]),
  );
  const isCounter = [...names.values()].every(name => counter.functions.includes(name));
  const named = [...names.keys()].filter(f => previous.test(f) || next.test(f));
  const others = [...names].filter(([f, name]) => isCounter && name !== 'read' && !named.includes(f));
  const guessed = returningCounts(history, others);
  if (!isCounter || named.length + guessed.length === 0) return { history, guessed };
  const counting = new Set([...named, ...guessed.map(([f]) => f)]);
  const counted = rewritten(history, one => {
    const { input, output, outcome } = one;
    const f = names.get(one.f) ?? one.f;
    const hasAmount = typeof input === 'number' || (input === null && f !== 'add');
    if (!counting.has(one.f) || outcome !== 'ok' || typeof output !== 'number' || !hasAmount) return { f };
    const change = changeOf({ ...one, f });
    return { f: addAndGet, input: change, output: previous.test(one.f) ? output + change : output };
  });
  const note = `changes that return a count are checked as ${addAndGet}, which returns the new value`;
  return { history: { ...counted, notes: [...history.notes, note] }, guessed };
}

/** Undoes the guess. */
export function withPreviousCounts(history: History): History {
  return rewritten(history, one => (one.f === addAndGet ? { output: Number(one.output) + changeOf(one) } : {}));
}

/** A result that only repeats the argument is no count. Nor is a constant, such as Go's zero value or a number of rows. */
function returningCounts({ operations }: History, candidates: Counted['guessed']): Counted['guessed'] {
  if (candidates.length === 0) return [];
  const names = new Map(candidates);
  const [results, answering] = [new Set<number>(), new Set<string>()];
  for (const { f, outcome, input, output } of operations) {
    if (!names.has(f) || outcome !== 'ok' || typeof output !== 'number') continue;
    results.add(output);
    if (output !== input) answering.add(f);
  }
  return results.size > 1 ? candidates.filter(([f]) => answering.has(f)) : [];
}
