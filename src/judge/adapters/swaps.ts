/** Writes that return the previous value, as Java's `Map.put` does. A successful one is a compare-and-set from that value. */
import { absent, columnsOf, outcomeCodes } from '../../history/columns/columns.ts';
import { rewritten } from '../../history/columns/rewrite.ts';
import type { History } from '../../history/history.ts';
import { leftBy } from '../../model/register.ts';
import { sameValue } from '../../model/value.ts';
import { some, uses, usesOnly } from '../../workloads/shared/adapter.ts';

const swaps: readonly string[] = ['swap', 'getset', 'getandset', 'get-and-set'];

export interface Swapped {
  readonly history: History;
  /** Whether `put` was taken for a swap because of its responses. */
  readonly isGuessed: boolean;
}

export function withSwapsAsCas(history: History, initial: unknown): Swapped {
  const isNamed = swaps.some(f => uses(history, f)) && !swapsOnlyEcho(history);
  const isGuessed =
    !isNamed && uses(history, 'put') && usesOnly(history, 'put', 'get', 'delete') && putsReturnValues(history);
  if (!isNamed && !isGuessed) return { history, isGuessed };
  const write = uses(history, 'get') ? 'put' : 'write';
  // Go records "" for an absent key.
  const isBlankAbsent =
    isNamed && initial === undefined && !some(history, ({ f, input }) => !isRead(f) && [input].flat().includes(''));
  const swapped = rewritten(history, ({ f, input, output = null, outcome }) => {
    const found = isBlankAbsent && output === '' ? null : output;
    if (isRead(f) && found !== output) return { output: found };
    if (isGuessed ? f !== 'put' : !swaps.includes(f)) return {};
    return outcome === 'ok' ? { f: 'cas', input: [found, input], output: undefined } : { f: write, output: undefined };
  });
  const note = `${isGuessed ? 'put' : 'a swap'} returns the previous value, so it is checked as a cas from that value`;
  return { history: { ...swapped, notes: [...history.notes, note] }, isGuessed };
}

/** Undoes a guess in a history of registers. */
export function withBlindWrites(history: History): History {
  return rewritten(history, one => (one.f === 'cas' ? { f: 'write', input: leftBy(one) } : {}));
}

function isRead(f: string): boolean {
  return f === 'get' || f === 'read';
}

/** A completion that repeats its argument, as in Jepsen, does not record the previous value. */
function swapsOnlyEcho({ operations }: History): boolean {
  let hasEcho = false;
  for (const { f, outcome, input, output } of operations) {
    if (outcome !== 'ok' || !swaps.includes(f)) continue;
    if (!sameValue(input, output)) return false;
    hasEcho = true;
  }
  return hasEcho;
}

/** Whether every put returned null or a value of some put, and one returned more than an acknowledgement. */
function putsReturnValues({ operations }: History): boolean {
  const { f, functions, input, output, outcome, values } = columnsOf(operations);
  const put = functions.indexOf('put');
  const [written, returned] = [new Uint8Array(values.length), new Set<number>()];
  for (let id = f.indexOf(put); id >= 0; id = f.indexOf(put, id + 1)) {
    const [argument, result] = [input[id] as number, output[id] as number];
    written[argument] = 1;
    if (outcome[id] === outcomeCodes.ok && result !== absent && result !== argument && values[result] !== null)
      returned.add(result);
  }
  return (
    [...returned].every(id => written[id] === 1) && [...returned].some(id => values[id] !== true && values[id] !== '')
  );
}
