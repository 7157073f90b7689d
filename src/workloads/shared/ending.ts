/** Why the end of a history may prove nothing. `checker/convergence/final-reads.ts` defines which reads are final. */
import { isUnmarked } from '../../checker/convergence/final-reads.ts';
import { damagedNodes } from '../../history/damaged.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';

/** The nodes that gave none of these answers, apart from damaged ones. An answer that is not bound to a node speaks for all. */
export function silentNodes(history: History, answers: readonly Operation[]): readonly string[] {
  const damaged = damagedNodes(history);
  return history.header.nodes.filter(
    name => !damaged.includes(name) && answers.every(({ node }) => node !== null && node !== name),
  );
}

const nothingToLose = 'no write succeeded, so nothing could be lost';

/** Why final reads prove nothing without an acknowledged change; otherwise null. */
export function nothingWritten(acknowledged: number): string | null {
  return acknowledged === 0 ? nothingToLose : null;
}

/** Adds to a sentence about missing final reads what the history of another tool needs to have one. */
export function withAdvice(history: History, missing: string, wanted = 'a read'): string {
  return isUnmarked(history) ? `${missing}; end the history with ${wanted} that begins after the last change` : missing;
}
