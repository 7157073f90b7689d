/**
 * What the nodes were asked after everything was healed, and what they said.
 *
 * Only operations that were *invoked* after the phase began count: a late answer to an earlier question says nothing about
 * what a replica holds in the end.
 */
import { countWhile } from '../../base/bisect.ts';
import type { NodeName } from '../../base/names.ts';
import { type History, phaseStart } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { type Answer, type Copies, subjectName } from './standings.ts';

/** In order of invocation; empty when the phase was never reached. */
export function finalOperations(history: History): readonly Operation[] {
  const begin = phaseStart(history, 'final-reads');
  if (begin === null) return [];
  const result: Operation[] = [];
  for (let id = history.operations.length - 1; id >= 0; id--) {
    const operation = history.operations.get(id);
    if (operation.call < begin.index) break;
    result.push(operation);
  }
  return result.toReversed();
}

/** For each node and each final read, the last operation that was answered as `counts` asks. */
export function lastAnswers(history: History, counts: (operation: Operation) => boolean): readonly Operation[] {
  const last = new Map<string, Operation>();
  for (const operation of finalOperations(history)) {
    const { outcome, node } = operation;
    if (outcome === 'ok' && counts(operation)) last.set(JSON.stringify([subjectName(operation), node]), operation);
  }
  return [...last.values()];
}

/**
 * Everything that the replicas said after healing, in the order in which it was recorded. It ends with an empty round of
 * copies where the last ones were shown before the last final reads were asked: a replica may have caught up since.
 */
export function finalStatements(history: History): readonly (Answer | Copies)[] {
  const asked = finalOperations(history);
  const answers = asked.flatMap(({ id, outcome, node, f, key, input, output, return: index, returnTime: time }) =>
    outcome === 'ok' && node !== null
      ? [{ index, time, node, f, key, input, value: output ?? null, operation: id }]
      : [],
  );
  const rounds = copyRounds(history, asked);
  const statements = [...answers, ...rounds].toSorted((left, right) => left.index - right.index);
  const last = statements.at(-1);
  const isOutdated = (rounds.at(-1)?.readsBefore ?? asked.length) < asked.length;
  return last && isOutdated ? [...statements, { time: last.time, copies: new Map() }] : statements;
}

interface Round extends Copies {
  /** The index of the last copy. */
  readonly index: number;
  /** How many final reads had been asked before. The same for all copies of a round. */
  readonly readsBefore: number;
}

function copyRounds(history: History, asked: readonly Operation[]): readonly Round[] {
  const begin = phaseStart(history, 'final-reads') ?? phaseStart(history, 'heal');
  const rounds: Round[] = [];
  for (const { index, time, node, state } of history.replicas) {
    if (begin === null || index < begin.index) continue;
    const readsBefore = countWhile(asked.length, at => (asked[at]?.call ?? 0) < index);
    const open = rounds.at(-1)?.readsBefore === readsBefore ? rounds.pop() : undefined;
    const copies = new Map<NodeName, Readonly<Record<string, unknown>>>([...(open?.copies ?? []), [node, state]]);
    rounds.push({ index, time, readsBefore, copies });
  }
  return rounds;
}
