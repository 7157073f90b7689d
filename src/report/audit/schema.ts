/**
 * The report of an audit, which is derived from the records of its shards.
 */
import { z } from 'zod';
import { auditRecordSchema, cellCountsSchema, cellStateSchema, findingSchema } from '../../journal/audit-schema.ts';

const text = z.string();

export const auditReportSchema = auditRecordSchema.omit({ held: true, contradicted: true, shard: true }).extend({
  findings: z.array(
    findingSchema.extend({
      command: text.describe('runs the smallest plan'),
      shrinkCommand: text.exactOptional().describe('shrinks the plan of a violation that the audit did not shrink'),
    }),
  ),
  cells: z.array(
    cellCountsSchema.extend({
      state: cellStateSchema,
      findings: z.array(z.int().nonnegative()).describe('indexes into findings'),
      reason: text.nullable().describe('why it is untested or not claimed, or what limits its state'),
      isCutShort: z.boolean().exactOptional().describe('it held, but its search did not finish'),
      isSeenWith: z
        .boolean()
        .exactOptional()
        .describe('it was violated in episodes with such faults, but no replay has shown that they are needed'),
      was: cellStateSchema.nullable().describe('the state in the baseline, if it differs'),
    }),
  ),
});

export type AuditReport = z.infer<typeof auditReportSchema>;
export type AuditCell = AuditReport['cells'][number];
