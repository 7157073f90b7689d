/**
 * Where the user named no model or checker, the type of the data and its initial state are guesses. A violation then stands only if
 * no other type or initial state explains the history, and if the reads have something to do with the writes.
 */
import { sum } from '../../base/sum.ts';
import { showValue } from '../../base/text.ts';
import { columnsOf, outcomeCodes } from '../../history/columns/columns.ts';
import { rewritten } from '../../history/columns/rewrite.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { sameValue, valueKey } from '../../model/value.ts';
import { some, usesOnly } from '../../workloads/shared/adapter.ts';
import type { Guess, JudgeTask } from '../task.ts';
import { asPlainWrites } from './eventual.ts';
import type { OtherReading } from './other-readings.ts';
import { hasSiblings } from './replicated.ts';

type Reading = Omit<OtherReading, 'questions'>;

/** So many different values that nobody wrote are no accident. Fewer are reported as phantoms if they look like written ones. */
const leastStrangeValues = 5;
const nearlyAll = 0.9;

/** Each of these may contradict a violation. Finding them takes several passes, so it is done only after one. */
export function otherTypes(history: History, task: JudgeTask): readonly OtherReading[] {
  const { guess } = task;
  if (!guess) return [];
  const readings = [...otherBeginnings(history, task, guess), ...otherCheckers(history, task, guess)];
  if (guess.type !== 'counter' && isMisfit(history, task, guess)) {
    const candidates = '--checker siblings, --checker replicated-list or --checker set';
    readings.push({
      history: null,
      task,
      message: `read as a ${guess.type}, nearly every read returns something that nobody wrote`,
      hint: `pass ${guess.flags} if it is one; otherwise name its type, such as ${candidates}, or the field with the value, as in --field output=NAME`,
    });
  }
  return readings.map(reading => ({ ...reading, questions: ['invalid'] }));
}

function* otherBeginnings(history: History, task: JudgeTask, { type, flags }: Guess): Generator<Reading> {
  if (task.initial !== undefined || task.hasFixedInitial) return;
  const initial = type === 'register' ? firstUnwritten(history) : firstState(history, type);
  if (initial === undefined) return;
  const shown = showValue(initial);
  const json = JSON.stringify(initial);
  const flag = `--initial ${typeof initial === 'number' ? json : `'${json.replaceAll("'", String.raw`'\''`)}'`}`;
  const message = `the file does not state the initial value: the history is valid if that was ${shown}, which nobody wrote`;
  const hint = `pass ${flag} if it was, or ${flags} if the data starts empty`;
  const asAbsent = (): History => asPlainWrites(history, initial);
  if (type !== 'register')
    yield { history: () => history, task: { ...task, model: type, initial }, checker: 'linearizable', message, hint };
  else if (task.model === null) yield { history: asAbsent, task, removesEvidence: true, message, hint };
  else {
    yield { history: () => history, task: { ...task, initial }, message, hint };
    if (!some(history, ({ f, input }) => f === 'write' && input === null)) return;
    yield {
      history: () => rewritten(history, ({ output }) => (sameValue(output, initial) ? { output: null } : {})),
      task,
      message: `the history is valid if ${shown}, which nobody wrote, means that a key is absent`,
      hint: `record null for an absent key, or pass --initial null if ${shown} is a wrong value`,
    };
  }
}

/** Finds a value that nobody wrote, and that is the first thing seen of some key while no key is first seen to be absent. */
function firstUnwritten(history: History): unknown {
  const firsts = new Map<Operation['key'], unknown>();
  for (const { f, key, outcome, input, output = null } of history.operations) {
    if (outcome !== 'ok' || firsts.has(key)) continue;
    if (f === 'read') firsts.set(key, output);
    else if (f === 'cas' && Array.isArray(input)) firsts.set(key, input[0]);
    if (firsts.get(key) === null) return undefined;
  }
  const written = new Set(storedValues(history).map(valueKey));
  return [...firsts.values()].find(value => !written.has(valueKey(value)));
}

/** A set or counter shows its initial state only to a read that ends before the first change begins. */
function firstState({ operations }: History, type: Guess['type']): unknown {
  const all = [...operations];
  const changedFrom = all.find(({ f }) => f !== 'read')?.call ?? Infinity;
  const state = all.find(({ outcome, return: end }) => outcome === 'ok' && end < changedFrom)?.output;
  const isState = type === 'counter' ? Number.isSafeInteger(state) : type === 'set' && Array.isArray(state);
  return isState && !isEmpty(state) ? state : undefined;
}

function* otherCheckers(history: History, task: JudgeTask, { type, flags }: Guess): Generator<Reading> {
  if (!usesOnly(history, 'read', 'write', 'delete')) return;
  const common = { task: { ...task, initial: undefined }, removesEvidence: true };
  if (type === 'register' && hasSiblings(history)) {
    yield {
      ...common,
      history: () => history,
      checker: 'siblings',
      message: 'reads return lists of written values, which is wrong for a register, but not for one with siblings',
      hint: `pass --checker siblings, or ${flags}`,
    };
  }
  if (type === 'register with siblings' && usesOnly(history, 'read', 'write')) {
    yield {
      ...common,
      history: () => rewritten(history, ({ f }) => (f === 'write' ? { f: 'add' } : {})),
      checker: 'replicated-set',
      message: 'the verdict depends on whether a write replaces the values that its replica has seen, or adds to a set',
      hint: `pass ${flags} if it replaces them, or --rename FROM=add with the name of the write`,
    };
  }
}

/** Whether several reads, and nearly all that found something, found nothing that was written. */
function isMisfit(history: History, { initial }: JudgeTask, { type }: Guess): boolean {
  const stored = [...storedValues(history), ...(initial === undefined ? [] : [initial])];
  const written = new Set(stored.map(valueKey));
  const forms = new Set(stored.map(formOf));
  const itemsOf = (output: unknown): readonly unknown[] =>
    type !== 'register' && Array.isArray(output) ? output : [output];
  const found = [...readCounts(history)].filter(([output]) => !isEmpty(output));
  const strange = found.filter(([output]) => !itemsOf(output).some(item => written.has(valueKey(item))));
  const strangeReads = sum(strange.map(([, count]) => count));
  const reads = sum(found.map(([, count]) => count));
  if (stored.length === 0 || strangeReads < 2 || strangeReads < nearlyAll * reads) return false;
  const items = strange.flatMap(([output]) => itemsOf(output));
  return items.every(item => !forms.has(formOf(item))) || new Set(items.map(valueKey)).size >= leastStrangeValues;
}

/** This and `readCounts` use the columns, because an object for each operation would take as long as the check. */
function storedValues({ operations }: History): readonly unknown[] {
  const { f, input, functions, values } = columnsOf(operations);
  const stored = new Set<unknown>();
  for (let id = 0; id < f.length; id++) {
    const [name, given] = [functions[f[id]!], values[input[id]!]];
    if (name !== 'read') stored.add(name === 'cas' && Array.isArray(given) ? given[1] : given);
  }
  return [...stored].filter(value => value !== null);
}

/** How often each value was read. */
function readCounts({ operations }: History): ReadonlyMap<unknown, number> {
  const { f, output, outcome, functions, values } = columnsOf(operations);
  const counts = new Map<unknown, number>();
  for (let id = 0; id < f.length; id++) {
    if (functions[f[id]!] !== 'read' || outcome[id] !== outcomeCodes.ok) continue;
    const value = values[output[id]!] ?? null;
    counts.set(value, (counts.get(value) ?? 0) + 1);
  }
  return counts;
}

/** Clients return these for an absent key, so they fit any type. */
function isEmpty(value: unknown): boolean {
  return value === null || value === 0 || value === '' || (Array.isArray(value) && value.length === 0);
}

function formOf(value: unknown): string {
  return Array.isArray(value) ? 'list' : typeof value;
}
