/**
 * What the nodes were asked after everything was healed, and what they said.
 *
 * Only operations that were *invoked* after the phase began count: a late answer to an earlier question says nothing about
 * what a replica holds in the end.
 */
import { countWhile } from '../../base/bisect.ts';
import { groupBy } from '../../base/group-by.ts';
import type { PhaseName } from '../../history/event.ts';
import { type History, phaseStart } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { type Answer, type Copies, subjectName } from './last-answers.ts';

/** In order of invocation; empty when the phase was never reached. A drain that follows is not part of it. */
export function finalOperations(history: History): readonly Operation[] {
  const { operations } = history;
  const countBefore = (phase: PhaseName): number => {
    const begin = phaseStart(history, phase)?.index ?? Infinity;
    return countWhile(operations.length, id => operations.get(id).call < begin);
  };
  const first = countBefore('final-reads');
  return Array.from({ length: Math.max(0, countBefore('liveness') - first) }, (_, at) => operations.get(first + at));
}

/** For each node and each final read, the last operation that was answered as `counts` asks. */
export function lastAnswers(history: History, counts: (operation: Operation) => boolean): readonly Operation[] {
  const answers = finalOperations(history).filter(one => one.outcome === 'ok' && counts(one));
  return [...new Map(answers.map(one => [JSON.stringify([subjectName(one), one.node]), one])).values()];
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
  const shown = history.replicas.filter(({ index }) => index >= (begin?.index ?? Infinity));
  const rounds = groupBy(shown, ({ index }) => countWhile(asked.length, at => asked[at]!.call < index));
  return Array.from(rounds, ([readsBefore, own]) => {
    const { index, time } = own.at(-1)!;
    return { index, time, readsBefore, copies: new Map(own.map(({ node, state }) => [node, state])) };
  });
}
