/** The caveats and stalls of an audit: those of its runs or shards, each once. */
import type { AuditRecord } from '../../journal/audit-schema.ts';

type Field = 'caveats' | 'stalls';

export function caveatsIn(
  parts: readonly { readonly [Name in Field]?: readonly string[] | undefined }[],
): Pick<AuditRecord, Field> {
  const all = (name: Field): string[] => [...new Set(parts.flatMap(part => part[name] ?? []))];
  const [caveats, stalls] = [all('caveats'), all('stalls')];
  return { ...(caveats.length > 0 && { caveats }), ...(stalls.length > 0 && { stalls }) };
}
