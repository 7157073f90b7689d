/**
 * Refuses a history whose operations the checker of a workload would misread. To pass over a `remove`, or to take two keys for one, invents
 * losses and hides others.
 */
import { enumerate } from '../../base/text.ts';
import { showKey } from '../../checker/anomalies/words.ts';
import { UnsupportedOperation } from '../../checker/unsupported.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { isOfTests } from '../../history/own-tests/test-command.ts';

export interface Shape {
  readonly checker: string;
  readonly functions: readonly string[];
  /** For a checker that judges one object: the functions that look at it. If they name a key, all operations must name the same. */
  readonly looks?: readonly string[];
}

/** Errors: `UNSUPPORTED_OPERATION`. */
export function requireShape({ operations }: History, { checker, functions, looks = [] }: Shape): void {
  const first = (is: (operation: Operation) => boolean): Operation | undefined => {
    for (const operation of operations) if (!isOfTests(operation.f) && is(operation)) return operation;
    return undefined;
  };
  const isUnknown = (f: string): boolean => !functions.includes(f);
  const unknown = operations.functions.some(isUnknown) && first(({ f }) => isUnknown(f));
  if (unknown) {
    throw new UnsupportedOperation(
      `the checker ${checker} does not support the operation "${unknown.f}" (#${unknown.id})`,
      {
        event: unknown.call,
        hint: `it supports ${enumerate(functions)}; choose another checker (ordeal list checkers), or a model (ordeal list models)`,
      },
    );
  }
  if (looks.length === 0 || operations.byKey().size < 2) return;
  const look = first(({ f, key }) => looks.includes(f) && key !== null);
  const other = look && first(({ key }) => key !== look.key);
  if (!other) return;
  throw new UnsupportedOperation(`the checker ${checker} checks one key, but ${withKey(look)} and ${withKey(other)}`, {
    event: Math.max(look.call, other.call),
    hint: 'write a history for each key, or choose a model, which checks each key separately (ordeal list models)',
  });
}

export interface Needed extends Pick<Shape, 'checker' | 'functions'> {
  readonly member: 'key' | 'node';
  /** What it stands for: `the log`. */
  readonly meaning: string;
}

/** Refuses an operation of these functions that lacks the member. Errors: `UNSUPPORTED_OPERATION`. */
export function requireMember({ operations }: History, { checker, functions, member, meaning }: Needed): void {
  for (const operation of operations) {
    const { id, f, call } = operation;
    if (operation[member] !== null || !functions.includes(f)) continue;
    throw new UnsupportedOperation(`the checker ${checker} needs the ${member} of each ${f}, but #${id} has none`, {
      event: call,
      hint: `name ${meaning} next to the value: "${member}": "a" in JSON, :${member} "a" in EDN`,
    });
  }
}

function withKey({ id, key }: Operation): string {
  return `#${id} has ${key === null ? 'no key' : `the key ${showKey(key)}`}`;
}
