/** Random changes to an execution. They know nothing about workloads, so they are not aimed at what a checker looks for. */
import type { Random } from '../../../src/base/random.ts';
import { type Call, equal, isRecord, type Json } from './definition.ts';
import { finalsAt, nodes } from './execution.ts';

export function mutate(calls: Call[], random: Random, mutableInputs: string[] = []): Call[] {
  if (calls.length === 0) return calls;
  const target = random.pick(calls);
  const change = (fields: Partial<Call>, applies = (call: Call) => call === target) =>
    calls.map(call => (applies(call) ? { ...call, ...fields } : call));
  const field = mutableInputs.includes(target.f) ? 'input' : 'output';
  const peers = calls.filter(call => call.f === target.f);
  const value = random.chance(0.3) ? random.pick(peers)[field] : mutateValue(target[field], random);
  const outcome = random.pick(['ok', 'fail', 'info'] as const);
  const from = random.fraction() * 11;
  return random.pick([
    () => change({ [field]: value }),
    () => change({ [field]: value }),
    // All replicas agree on the wrong response.
    () => change({ [field]: value }, call => peers.includes(call) && equal(call[field], target[field])),
    () => change({ outcome }),
    () => change({ outcome }, call => call.node === target.node && call.from > finalsAt),
    () => change({ node: random.pick(nodes) }),
    () => change({ from, to: from + 0.01 + random.fraction() }),
    () => calls.filter(call => call !== target),
    () => calls.filter(call => call.from <= target.from),
  ])();
}

function mutateValue(value: Json, random: Random): Json {
  if (random.chance(0.1)) return random.pick([null, null, 'text', [], {}, 0, 1.5]);
  if (typeof value === 'number') return random.pick([value + 1, value - 1, value + 2, -value || 0, 2 * value]);
  if (isRecord(value)) {
    const key = random.pick([...Object.keys(value), 'a']);
    return { ...value, [key]: mutateValue(value[key], random) };
  }
  if (!Array.isArray(value)) return random.integer(1, 8);
  if (value.length === 0) return [random.integer(1, 8)];
  const at = random.integer(0, value.length - 1);
  return random.pick([
    value.toSpliced(at, 1),
    value.slice(0, at),
    value.toSpliced(at, 0, value[at]),
    value.with(at, mutateValue(value[at], random)),
    [...value, mutateValue(value[at], random)],
    random.shuffle(value),
    // Keeps the sum.
    value.map((item, index) => (typeof item === 'number' ? item + Number(index === at) - Number(index === 0) : item)),
  ]);
}
