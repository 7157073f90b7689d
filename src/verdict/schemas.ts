/**
 * Records and policies as they are stored in a run directory.
 */
import { z } from 'zod';
import { type Claims, faultFamilies, guaranteeNames } from '../base/claims.ts';
import { exitCode } from '../base/errors.ts';
import { fingerprintSchema } from '../base/fingerprint-schema.ts';
import type { Observations } from './observations.ts';
import type { Policy } from './policy.ts';
import { checkProblemKinds, endings, type RunRecord } from './record.ts';
import type { RunScope } from './scope.ts';
import { runVerdicts } from './verdict.ts';

const text = z.string();
const texts = z.array(text);
const problem = { code: text, title: text.exactOptional(), messages: texts };
const violation = {
  id: text,
  signature: text,
  aliases: texts,
  isTimeDependent: z.boolean(),
  faultsBefore: texts.exactOptional(),
  fingerprint: fingerprintSchema.exactOptional(),
};

export const exitSchema = z.literal(Object.values(exitCode));

export const claimsSchema: z.ZodType<Claims> = z.object({
  posix: z.boolean().exactOptional(),
  except: z.array(
    z.object({
      guarantees: z.array(z.enum(guaranteeNames)),
      under: texts.exactOptional(),
      majority: z.boolean().exactOptional(),
      workloads: texts.exactOptional(),
      reason: text,
    }),
  ),
});

const fault = z.object({ kind: text, family: z.enum(faultFamilies) });
export const scopeSchema: z.ZodType<RunScope> = z.object({
  system: text,
  workload: text,
  faults: z.array(
    fault.extend({
      effective: z.number(),
      alsoInjects: text.exactOptional(),
      isMinority: z.boolean().exactOptional(),
      plannedAs: text.exactOptional(),
      isUnended: z.boolean().exactOptional(),
    }),
  ),
  applicable: z.object({ workloads: texts, faults: z.array(fault) }),
  functions: z
    .object({ declared: texts, tested: texts })
    .exactOptional()
    .describe('the functions of a custom client or workload, and those that succeeded'),
  untriedData: texts.exactOptional(),
  command: text.nullable(),
});

const count = z.number();
const observationsSchema: z.ZodType<Observations> = z.object({
  operations: count,
  succeeded: count,
  served: count,
  writes: count,
  unanswered: texts,
  unsupported: texts,
  declined: texts,
  failovers: z.array(z.object({ kind: text, ms: count })),
  noFailoverWithinMs: count.optional(),
  idleFaults: z.array(z.object({ kind: text, isDeclared: z.boolean(), hasFailed: z.boolean(), reason: text })),
  suspects: z.record(text, texts),
  crashState: z.object({ group: text, explanation: text.optional() }).optional(),
  verified: z.array(z.object({ guarantee: z.enum(guaranteeNames), count, family: z.enum(faultFamilies).optional() })),
});

export const recordSchema: z.ZodType<RunRecord> = z.object({
  problems: z.array(
    z.discriminatedUnion('kind', [
      z.object({ kind: z.literal('violation'), ...violation, title: text, messages: texts }),
      z.object({ kind: z.literal('harness'), exit: exitSchema, ...problem }),
      z.object({ kind: z.enum(checkProblemKinds), ...problem }),
    ]),
  ),
  end: z.enum(endings),
  scope: scopeSchema.exactOptional(),
  observations: observationsSchema.exactOptional(),
  failsSelfTest: z.boolean().exactOptional(),
  disturbed: text.exactOptional(),
  hostDelay: z
    .object({ waitedMs: z.number(), stalledMs: z.number(), queuedMs: z.number(), deadlineMs: z.number() })
    .exactOptional(),
  passed: texts.exactOptional(),
  untouched: texts.exactOptional(),
  remarks: texts.exactOptional(),
});

const entries = z.array(
  z.object({ signature: text, system: text, nemesis: texts, reason: text, issue: text, owner: text, expires: text }),
);

export const policySchema: z.ZodType<Policy> = z.object({
  date: text,
  quarantine: entries,
  quarantineElsewhere: entries,
  expect: z.object({ verdict: z.enum(runVerdicts), anomaly: texts }).nullable(),
  thresholds: texts,
  bail: z.boolean(),
  claims: claimsSchema.exactOptional(),
  isExploratory: z.boolean().exactOptional(),
});
