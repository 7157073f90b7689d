/** Gives operations the names that our models use. */
import { enumerate } from '../../base/text.ts';
import { rewritten } from '../../history/columns/rewrite.ts';
import type { History } from '../../history/history.ts';
import { models } from '../../model/catalogue.ts';
import { counter } from '../../model/counter.ts';
import { withInspections } from '../../model/inspected.ts';
import { keyValue } from '../../model/key-value.ts';
import type { Model } from '../../model/model.ts';
import { mutex } from '../../model/mutex.ts';
import { nameIn } from '../../model/synonyms.ts';

export function inLowerCase(history: History): History {
  const hasCapitals = history.operations.functions.some(f => f !== f.toLowerCase());
  return hasCapitals ? rewritten(history, ({ f }) => ({ f: f.toLowerCase() })) : history;
}

/** Without a model, the names are those of the first one that has all operations and is never confused with another. */
export function withoutSynonyms(history: History, name: string | null): History {
  const { functions } = history.operations;
  const model =
    name === null
      ? [mutex, keyValue, counter].find(one => hasAll(one, functions))
      : models.find(one => one.name === name);
  const names = new Map(functions.map(f => [f, model ? nameIn(model, f) : f]));
  const changes = [...names].flatMap(([from, to]) => (from === to ? [] : [`"${from}" as ${to}`]));
  if (changes.length === 0) return history;
  return {
    ...rewritten(history, ({ f }) => ({ f: names.get(f) ?? f })),
    notes: [...history.notes, `read ${enumerate(changes)}`],
  };
}

/** For a history whose workload was not recognised. */
export function modelHint(functions: readonly string[]): string {
  const fitting = models.filter(model => hasAll(withInspections(model, functions), functions));
  if (fitting.length > 0) return `pass ${fitting.map(({ name }) => `--model ${name}`).join(' or ')}`;
  return `name a model (--model) or a checker (--checker) that has ${enumerate(functions)}, or map these to its operations with --rename FROM=TO`;
}

function hasAll(model: Model, functions: readonly string[]): boolean {
  return functions.every(f => model.functions.includes(nameIn(model, f)));
}
