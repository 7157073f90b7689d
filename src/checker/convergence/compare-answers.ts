/**
 * When two answers are the same: their JSON is, whatever the order of object members. What the workload's reads return
 * (`AnswerKind`) can make two answers equal whose JSON differs.
 */
import { canonicalJson } from '../../base/canonical-json.ts';
import { isJsonObject } from '../../base/json-object.ts';
import type { AnswerKind } from '../../history/event.ts';

/** Whether two lists with the same elements in a different order are different states. */
export type ListOrder = 'ordered' | 'unordered';

/** Two answers are the same exactly when these texts are. */
export function answerText(value: unknown, kind: AnswerKind): string {
  if (isSet(value, kind)) return `{${[...new Set(value.map(canonicalJson))].toSorted().join(',')}}`;
  if (kind === 'logs' && isJsonObject(value)) {
    // A log without new messages may be left out or be empty.
    const logs = Object.entries(value).filter(([, batch]) => !(Array.isArray(batch) && batch.length === 0));
    return canonicalJson(Object.fromEntries(logs));
  }
  return canonicalJson(value ?? null);
}

/** What a node has shown of its logs: the answer to a poll, after what it had shown before of the offsets that the poll leaves out. */
export function joinedLogs(
  before: unknown,
  { input, value }: { readonly input?: unknown; readonly value: unknown },
): unknown {
  if (!isJsonObject(before) || !isJsonObject(input) || !isJsonObject(value)) return value;
  const joined = Object.entries(before).flatMap(([log, earlier]) => {
    const [start, later] = [input[log], value[log] ?? []];
    if (!Array.isArray(earlier) || !Array.isArray(later) || typeof start !== 'number') return [];
    return [[log, earlier.filter(entry => Array.isArray(entry) && entry[0] < start).concat(later)] as const];
  });
  return { ...value, ...Object.fromEntries(joined) };
}

/** Whether the answer is a list in which neither order nor repetition counts. */
function isSet(value: unknown, kind: AnswerKind): value is readonly unknown[] {
  return Array.isArray(value) && (kind === 'set' || kind === 'messages');
}

/** For each answer the elements that it lacks and others have. Null unless all answers are sets. */
export function lackingElements(answers: readonly unknown[], kind: AnswerKind): readonly (readonly unknown[])[] | null {
  const sets = answers.flatMap(value =>
    isSet(value, kind) ? [new Map(value.map(element => [canonicalJson(element), element]))] : [],
  );
  if (sets.length < answers.length) return null;
  const all = new Map(sets.flatMap(set => [...set]));
  return sets.map(set => [...all].flatMap(([text, element]) => (set.has(text) ? [] : [element])));
}
