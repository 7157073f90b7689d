/** `--consistency eventual` for a recorded history: the checkers of its data type that allow stale reads, and `convergence`. */
import { needsFreshReads } from '../../generator/workload.ts';
import type { History } from '../../history/history.ts';
import { nameIn } from '../../history/synonyms.ts';
import { conflictsWithDeletes, workloads } from '../../workloads/catalogue.ts';
import type { JudgeTask, Prepared } from '../task.ts';
import { inLowerCase, withoutSynonyms } from './vocabulary.ts';

/** `prepare` chooses the checkers as if no level had been named. */
export function asEventual(
  history: History,
  { level, task }: { readonly level: string; readonly task: JudgeTask },
  prepare: (history: History, task: JudgeTask) => Prepared,
): Prepared {
  const { functions } = conflictsWithDeletes;
  const own = workloads.find(({ name }) => name === history.header.workload);
  const open = {
    ...task,
    consistency: task.consistency === level ? null : task.consistency,
    required: task.required?.filter(name => name !== level) ?? [],
  };
  const isRegister = history.operations.functions.every(f => functions.includes(nameIn(functions, f)));
  if (isRegister && !own?.inventory) {
    const checkers = [level, ...(task.checkers ?? []), 'convergence'];
    return prepare(withoutSynonyms(inLowerCase(history), functions), { ...open, model: null, checkers });
  }
  const prepared = prepare(history, { ...open, model: null });
  // Where none applies, the checker of the level rejects the operations that it does not know.
  const usual = prepared.task.checkers ?? (own && !needsFreshReads(own) ? own.checkers : [level]);
  const lenient = usual.map(name => (name === 'counter-bounds' && !task.checkers ? 'counter' : name));
  return { ...prepared, task: { ...prepared.task, checkers: [...lenient, 'convergence'] } };
}
