/** The caveats of an audit: those of its runs or shards, each once. */
import type { AuditRecord } from '../../journal/audit-schema.ts';

export function caveatsIn(
  parts: readonly { readonly caveats?: readonly string[] | undefined }[],
): Pick<AuditRecord, 'caveats'> {
  const caveats = [...new Set(parts.flatMap(part => part.caveats ?? []))];
  return caveats.length > 0 ? { caveats } : {};
}
