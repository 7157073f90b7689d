/** Each statement of a transaction is a kind of request, and a query on an index differs from one on keys. */
import type { Operation } from '../../../history/operation.ts';
import { isSelect } from '../../../history/select.ts';

export function statementKinds({ f, input }: Operation): readonly string[] {
  if (!Array.isArray(input)) return [f];
  return input.map((statement: unknown) => {
    if (isSelect(statement)) return `${f} with a select by ${statement[1].minLength === undefined ? 'key' : 'length'}`;
    return `${f} with a ${Array.isArray(statement) && statement[0] === 'r' ? 'read' : 'write'}`;
  });
}
