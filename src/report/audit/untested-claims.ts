/** The guarantees that an audit did not test, for the closing lines of its verdict. */
import { guaranteeNames } from '../../base/claims.ts';
import type { AuditCell, AuditReport } from './schema.ts';

type Audit = Pick<AuditReport, 'name'> & { readonly cells: readonly Pick<AuditCell, 'guarantee' | 'state'>[] };

/** One line for each audit that has a claimed guarantee without a result in any row. */
export function untestedClaims(audits: readonly Audit[]): readonly string[] {
  return audits.flatMap(({ name, cells }) => {
    const untested = guaranteeNames.filter(guarantee => {
      const states = cells.filter(cell => cell.guarantee === guarantee).map(({ state }) => state);
      return states.includes('untested') && !states.includes('held') && !states.includes('violated');
    });
    const on = audits.length > 1 ? ` on ${name}` : '';
    return untested.length === 0 ? [] : [`claimed, but not tested at all${on}: ${untested.join(', ')}`];
  });
}
