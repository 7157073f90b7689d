/**
 * A few operations that break a guarantee by themselves, none of which can be left out.
 */
import { assert } from '../../base/assert.ts';
import type { Operation } from '../../history/operation.ts';
import type { Defect } from '../counterexample/defect/defect.ts';
import { readAccesses } from './accesses.ts';
import type { Data } from './data.ts';
import { judge } from './judge.ts';
import { isRefuted } from './known.ts';
import type { Rule } from './rules.ts';
import { explain } from './words.ts';

/** `cited`: operations that break the rule, in order of their calls. */
export function counterexample(data: Data, rule: Rule, cited: readonly Operation[]): Defect {
  // What was written by an operation that is left out is not looked at, which claims less.
  const isEnough = (operations: readonly Operation[]): boolean =>
    isRefuted(readAccesses(data, operations).accesses, rule);
  assert(isEnough(cited), `the definition allows what was refused: ${cited.map(({ id }) => `#${id}`).join(' ')}`);
  let operations = cited;
  for (let before = Infinity; operations.length < before; ) {
    before = operations.length;
    for (const one of operations) {
      const rest = operations.filter(other => other !== one);
      if (isEnough(rest)) operations = rest;
    }
  }
  const { accesses } = readAccesses(data, operations);
  const judged = judge(accesses, rule, () => false);
  assert(judged && 'links' in judged, 'what the definition refuses has an order');
  return { ...explain(accesses, rule, judged.links), operations };
}
