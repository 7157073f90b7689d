/**
 * What became of a write that a read lacked, in sets, logs, texts, queues and transactions.
 *
 * It was only late if a later read has it. It is lost if nothing can have removed it, and the final reads of all replicas lack it.
 * Anything else can be either.
 *
 * How it can mislead: operations are known by their names, so this says nothing about a model of the user's.
 */
import { groupBy } from '../base/group-by.ts';
import type { Key } from '../base/names.ts';
import { enumerate, showValue } from '../base/text.ts';
import type { Anomaly } from '../checker/checker.ts';
import { lastAnswers } from '../checker/convergence/final-reads.ts';
import { atNode, showKey } from '../checker/findings/words.ts';
import type { Access } from '../history/access.ts';
import type { History } from '../history/history.ts';
import type { Operation } from '../history/operation.ts';
import { leftBy } from '../model/guarded-value.ts';
import { valueKey } from '../model/value.ts';
import { causesOf } from './causes.ts';
import type { FoundCase } from './finding.ts';
import { rivalLeaders } from './leaders.ts';
import { at, duringFault, faultAfter, node } from './words.ts';

/** What an operation, or a part of a transaction, wrote to a key or found there. */
interface Step {
  readonly operation: Operation;
  readonly f: string;
  readonly key: Key | null;
  readonly value: unknown;
}

const reading = new Set(['r', 'read', 'get', 'dequeue', 'pop', 'take']);
const adding = new Set(['add', 'append']);
const writing = new Set([...adding, 'w', 'write', 'cas', 'put', 'enqueue', 'push']);

/** Whether a write that one of these operations lacked was found afterwards, and nothing had written the same again. */
export function isFoundLater(history: History, operations: readonly Operation[]): boolean {
  const cited = operations.flatMap(stepsOf);
  return cited.filter(isWrite).some(write => {
    const lacking = cited.findLast(step => isAnswer(step) && step.key === write.key && !holder(step)(write));
    if (!lacking || lacking.operation.return < write.operation.call) return false;
    const steps = stepsOn(history, write);
    const writers = steps.filter(step => isWrite(step) && valueKey(step.value) === valueKey(write.value));
    const later = steps.filter(step => isAnswer(step) && step.operation.call > lacking.operation.call);
    return writers.length === 1 && later.some(step => holder(step)(write));
  });
}

/** For each key, the first acknowledged write that no replica has in the end. `anomaly`: one that shows which data was judged. */
export function lostWrites(history: History, anomaly: Anomaly): readonly FoundCase[] {
  if (!/^(isolation|(linearizable|sequential):(set|log|kv)):/.test(anomaly.signature)) return [];
  const answers = lastAnswers(history, last => last.node !== null).flatMap(stepsOf);
  const finals = groupBy(answers.filter(isAnswer), ({ key }) => key);
  if (finals.size === 0) return [];
  const steps = Array.from(history.operations, stepsOf).flat();
  return [...groupBy(steps, ({ key }) => key)].flatMap(([key, own]) => {
    const reads = finals.get(key) ?? [];
    const asked = new Set(reads.map(({ operation }) => operation.node));
    if (reads.length === 0 || history.header.nodes.some(name => !asked.has(name))) return [];
    const writes = own.filter(isWrite);
    if (own.some(({ f }) => f === 'remove') || writes.some(isEmpty)) return [];
    // What is missing of values that replace each other may have been replaced, unless nothing is left.
    if (!writes.every(({ f }) => adding.has(f)) && !reads.every(isEmpty)) return [];
    const holders = reads.map(holder);
    const asking = Math.min(...reads.map(({ operation }) => operation.call));
    const acknowledged = writes.filter(({ operation }) => operation.outcome === 'ok' && operation.return < asking);
    const [first, ...others] = acknowledged.filter(write => !holders.some(holds => holds(write)));
    return first ? [lostCase(history, first, { reads, others })] : [];
  });
}

function lostCase(
  history: History,
  { operation: write, f, key, value }: Step,
  { reads, others }: Readonly<Record<'reads' | 'others', readonly Step[]>>,
): FoundCase {
  const finals = reads.map(({ operation }) => operation).toSorted((one, other) => one.id - other.id);
  const [broken = write] = finals;
  const causes = causesOf(history, { promised: write, broken });
  const where = key === null ? '' : ` on key ${showKey(key)}`;
  const missing = enumerate([value, ...others.map(other => other.value)].map(one => showValue(one)));
  const who = enumerate(finals.map(atNode));
  return {
    violation: 'lost-write',
    key,
    sentences: [
      `${node(write)} acknowledged ${f === 'w' ? 'write' : f} ${showValue(value)} (#${write.id})${where} ${at(write)}${duringFault(causes, 'promised')}.`,
      ...(causes.during === 'promised' ? [] : faultAfter(causes, write, 'Then')),
      `In the end, no replica has ${missing}: ${finals.length === 1 ? 'see the final read' : 'see the final reads'} of ${who}.`,
      ...rivalLeaders(history, causes, broken),
    ],
    expected: null,
    actual: null,
    operations: [
      { id: write.id, part: 'lost', remark: 'acknowledged, then lost' },
      ...finals.map(({ id }) => ({ id, part: 'wrong', remark: `lacks ${showValue(value, 24)}` }) as const),
    ],
    faults: causes.faults.map(({ fault }) => fault.id),
    weight: causes.during === null ? 0 : 1,
  };
}

function stepsOf(operation: Operation): readonly Step[] {
  const { f, key, input, output, outcome } = operation;
  if (outcome === 'fail') return [];
  if (f !== 'txn') {
    return [{ operation, f, key, value: reading.has(f) ? output : f === 'cas' ? leftBy(operation) : input }];
  }
  const accesses = outcome === 'ok' ? output : input;
  const steps = (Array.isArray(accesses) ? accesses.filter(Array.isArray) : []) as unknown as readonly Access[];
  return steps.map(access => ({ operation, f: access[0], key: access[1], value: access[2] }));
}

function stepsOn({ operations }: History, { operation, key }: Step): readonly Step[] {
  const ids = operation.f === 'txn' ? undefined : operations.byKey().get(key);
  const steps = ids ? Array.from(ids, id => stepsOf(operations.get(id))) : Array.from(operations, stepsOf);
  return steps.flat().filter(step => step.key === key);
}

function isWrite({ f }: Step): boolean {
  return writing.has(f);
}

function isAnswer({ f, operation }: Step): boolean {
  return reading.has(f) && operation.outcome === 'ok';
}

function isEmpty({ value = null }: Step): boolean {
  return value === null || value === '' || (Array.isArray(value) && value.length === 0);
}

/** Tells whether an answer is what a write wrote, or has it among its elements or in its text. */
function holder({ value: answer = null }: Step): (write: Step) => boolean {
  const held = new Set([answer, ...(Array.isArray(answer) ? (answer as readonly unknown[]) : [])].map(valueKey));
  return ({ f, value }) =>
    held.has(valueKey(value)) || (f === 'append' && typeof answer === 'string' && answer.includes(String(value)));
}
