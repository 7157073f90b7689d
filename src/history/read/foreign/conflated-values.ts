/** Notices EDN values that differ in the file but are equal as JSON, such as `:a` and `"a"`. */
import { columnsOf } from '../../columns/columns.ts';
import type { Operations } from '../../history.ts';
import type { Doubt } from '../../imported.ts';
import { Malformed } from '../../malformed.ts';
import type { Form, RawOperation } from './raw-operation.ts';

export class ConflatedValues {
  private readonly types = { values: new Map<string, Form['type']>(), keys: new Map<string, Form['type']>() };
  private readonly eventsWithSets = new Set<unknown>();
  private example: string | null = null;

  /** Throws `Malformed`. */
  observe({ forms = [], index, line }: RawOperation): void {
    for (const { type, text, isKey } of forms) {
      if (type === 'opaque') {
        const hint = 'record its contents, such as a byte array as a vector or a string';
        throw new Malformed('the value has a Java object that cannot be compared', { key: 'value', hint });
      }
      const types = isKey ? this.types.keys : this.types.values;
      const before = types.get(text);
      if (type === 'set') this.eventsWithSets.add(index);
      else if (before === undefined) types.set(text, type);
      else if (before !== type) this.example ??= `${text} is a ${type} on line ${line} and a ${before} elsewhere`;
    }
  }

  doubts(operations: Operations): readonly Doubt[] {
    const example = this.example ?? (this.hasSetAsList(operations) ? 'a value is both a set and a list' : null);
    return example ? [{ code: 'value', message: `${example}, and they were compared as equal; use one type` }] : [];
  }

  private hasSetAsList(operations: Operations): boolean {
    const { eventsWithSets: sets } = this;
    if (sets.size === 0) return false;
    const { input, output, call, completion, outcome } = columnsOf(operations);
    const written = new Map(Array.from(input, (value, id) => [value, sets.has(call[id])]));
    return output.some((value, id) => outcome[id] === 0 && written.get(value) === !sets.has(completion[id]));
  }
}
