/**
 * Tells the nodes of a store from services that only look like them, such as a second instance of the same program that holds
 * their keys. A follower may reject every request too, so a service must also stand apart from the nodes that serve.
 */
import type { NodeFact } from '../../survey/facts.ts';
import { type Candidate, stemOf } from './candidates.ts';
import { uses } from './layout.ts';

/** The services that the survey found to lack the store's data, and that are no part of it. */
export function supportersAmong(all: readonly Candidate[], facts: readonly NodeFact[]): readonly Candidate[] {
  const withRole = (...roles: readonly NodeFact['role'][]): readonly Candidate[] =>
    all.filter(({ name }) => facts.some(fact => fact.name === name && roles.includes(fact.role)));
  const serving = withRole('serves');
  const others = withRole('rejects', 'separate');
  const hasTwin = (each: Candidate): boolean => serving.some(({ name }) => stemOf(name) === stemOf(each.name));
  return others.filter(each => {
    if (hasTwin(each) || uses([each], serving)) return false;
    // Perhaps only the leader serves.
    return serving.length > 1 || (uses(serving, [each]) && !others.some(hasTwin));
  });
}

/** A guess before any experiment: others depend on it, and none has a name like its own. */
export function maySupport(candidate: Candidate, all: readonly Candidate[]): boolean {
  const others = all.filter(each => each !== candidate && !each.isAuxiliary);
  return (
    others.every(({ name }) => stemOf(name) !== stemOf(candidate.name)) &&
    uses(others, [candidate]) &&
    !uses([candidate], others)
  );
}

/** Experiments begin with the first node, which should be part of the store. */
export function supportersLast(all: readonly Candidate[]): readonly Candidate[] {
  return all.toSorted((a, b) => Number(maySupport(a, all)) - Number(maySupport(b, all)));
}
