/**
 * Models of 0.1.0 had their hints at the top level, where `isRead` was required. They also treated all keys as one
 * object unless they had `partition`: the opposite of today's default.
 */
import type { Operation } from '../history/operation.ts';
import type { Hints, Model } from './model.ts';
import { boundCopy } from '../base/bound-copy.ts';

const hintNames = [
  'isRead',
  'overwrites',
  'needs',
  'leaves',
  'object',
  'noticeable',
  'simplify',
  'yields',
  'isHopeless',
  'resets',
  'weaker',
  'representatives',
] as const;

const builtIn = new WeakSet<Model>();

export function upgradeModel(given: Model): Model {
  const isDerived = given.hints !== undefined;
  const isOld =
    given.isRead !== undefined || (isDerived && (given.partition !== undefined || given.byProcess !== undefined));
  if (!isOld || builtIn.has(given) || given.spansKeys !== undefined) return given;
  const model = boundCopy(given);
  const { ignoresProcess, ...inherited } = model.hints ?? { ignoresProcess: true };
  const own: Hints = Object.fromEntries(hintNames.flatMap(name => (model[name] ? [[name, model[name]]] : [])));
  return {
    ...model,
    // A model that spreads a built-in one inherited its partition by key.
    spansKeys: !isDerived || model.partition !== undefined,
    hints: { ...inherited, ...own, ...(ignoresProcess && !model.byProcess && { ignoresProcess }) },
  };
}

/** Gives a built-in model the fields of 0.1.0. They are not enumerable, so a model that spreads it does not look old. */
export function withOldFields(model: Model): Model {
  const { ignoresProcess, ...hints } = model.hints ?? {};
  const fields = {
    isRead: () => false,
    ...hints,
    ...(hints.simplify && {
      simplify: (operations: readonly Operation[]) => hints.simplify?.(operations, [model.initial]),
    }),
    ...(!ignoresProcess && { byProcess: true }),
    ...(!model.spansKeys && { partition: ({ key }: Operation) => key }),
  };
  for (const [name, value] of Object.entries(fields)) Object.defineProperty(model, name, { value });
  builtIn.add(model);
  return model;
}
