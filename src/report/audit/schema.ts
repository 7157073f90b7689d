/**
 * The record that an audit keeps beside its runs, and the report that is derived from it.
 */
import { z } from 'zod';
import { faultFamilies, guaranteeNames } from '../../base/claims.ts';
import { claimsSchema } from '../../outcome/schemas.ts';

const text = z.string();
const count = z.int().nonnegative();
const family = z.enum(faultFamilies);
const place = { guarantee: z.enum(guaranteeNames), family };
const evidence = { episodes: count, operations: count, faults: count.describe('faults that took effect') };
const state = z.enum(['held', 'violated', 'not claimed', 'untested']);
const unavailable = text.nullable().describe('why it could not be tried');
const points = z
  .object({ known: count, tried: count })
  .exactOptional()
  .describe('the injection points that one shard observed');
const run = text.describe('the name of the run directory');

const finding = z.object({
  signature: text,
  title: text,
  status: z.enum(['violated', 'quarantined', 'observed']).describe('observed: outside the claims'),
  guarantee: place.guarantee,
  workload: text,
  kinds: z.array(text).describe('the faults of the shrunk plan, or else those that the diagnosis suspects'),
  families: z.array(family),
  episodes: count,
  afterSeconds: z.number().describe('time to detection'),
  run,
  rate: z
    .object({ failed: count, runs: count })
    .nullable()
    .describe('of the smallest plan; null if it was not repeated'),
  plan: z.object({ size: text, isShrunk: z.boolean().describe('whether the run directory has a minimal-plan.json') }),
});

export const auditRecordSchema = z.object({
  name: text.describe('the case, or the system and its settings'),
  seed: text,
  shard: z.object({ index: count, count }),
  startedAt: z.iso.datetime(),
  seconds: z.number(),
  episodes: count,
  claims: claimsSchema,
  workloads: z.array(z.object({ name: text, consistency: text.nullable(), episodes: count, unavailable })),
  faults: z.array(z.object({ kind: text, family, episodes: count, effective: count, unavailable, points })),
  held: z.array(z.object({ ...place, ...evidence })),
  findings: z.array(finding),
  inconclusive: z.array(z.object({ workload: text, kinds: z.array(text), reason: text, run })),
  notes: z.array(text),
  baseline: z
    .object({ name: text, startedAt: z.iso.datetime(), cells: z.array(z.object({ ...place, state })) })
    .nullable()
    .describe('the earlier audit with which this one is compared'),
});

export const auditReportSchema = auditRecordSchema.omit({ held: true, shard: true }).extend({
  findings: z.array(
    finding.extend({
      command: text.describe('runs the smallest plan'),
      shrinkCommand: text.exactOptional().describe('shrinks the plan of a violation that the audit did not shrink'),
    }),
  ),
  cells: z.array(
    z.object({
      ...place,
      state,
      ...evidence,
      findings: z.array(count).describe('indexes into findings'),
      reason: text.nullable().describe('why it is untested or not claimed'),
      was: state.nullable().describe('the state in the baseline, if it differs'),
    }),
  ),
});

export type AuditFinding = z.infer<typeof finding>;
export type AuditRecord = z.infer<typeof auditRecordSchema>;
export type AuditReport = z.infer<typeof auditReportSchema>;
export type AuditCell = AuditReport['cells'][number];

export interface StoredAudit extends AuditRecord {
  /** The output directory that holds its runs. */
  readonly out: string;
}
