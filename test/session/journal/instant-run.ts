/** Runs that take no time, and are decided, saved and journalled by the code of real ones. */
import { dependsOnTime } from '../../../src/checker/violations.ts';
import { policyOf } from '../../../src/config/policy.ts';
import { familyOf } from '../../../src/fault/family.ts';
import { faultKind } from '../../../src/fault/kinds/catalogue.ts';
import { isTrial } from '../../../src/outcome/journal/execution.ts';
import { createRunDirectory } from '../../../src/run/run-directory.ts';
import { appendRun } from '../../../src/session/journal/execution.ts';
import { decideWithoutHistory, writePolicy } from '../../../src/session/write-verdict.ts';

export function violation(id, { workload }) {
  const signature = `${id}:${workload}`;
  return {
    kind: 'violation',
    id,
    signature,
    aliases: [],
    isTimeDependent: dependsOnTime(id),
    title: id,
    messages: [id],
  };
}

export function instantRun(journal, { name, planned, purpose }, events = {}) {
  const { problems = [], end = 'complete', tookEffect = true, isKilled = false, disturbed, ...circumstances } = events;
  const { plan } = planned;
  const faults = plan.schedule.map(({ kind }) => ({
    kind,
    family: familyOf(faultKind(kind)),
    effective: Number(tookEffect),
  }));
  const scope = {
    system: name,
    workload: plan.workload,
    faults,
    applicable: { workloads: [], faults: [] },
    command: null,
  };
  const idle =
    tookEffect || faults.length === 0 ? [] : [{ kind: 'untested', code: 'coverage', messages: ['no effect'] }];
  const record = { end, problems: [...problems, ...idle], scope, ...(disturbed && { disturbed }) };
  const directory = createRunDirectory(journal.out, plan, {
    isLatest: false,
    folder: isTrial(purpose) ? 'trials' : 'runs',
  });
  const policy = policyOf(planned);
  writePolicy(directory, policy);
  journal.append({ type: 'start', ...purpose, name, path: journal.pathOf(directory.path) });
  const judgement = {
    ...{
      operationCount: 1,
      results: [{ checker: 'liveness', stats: {}, validity: 'valid' }],
      diagnosis: { findings: [], errors: [] },
    },
    ...{ availability: { byFunction: {}, total: { ok: 1 } }, coverage: { writes: { ok: 1 } } },
    faults: plan.schedule.map(fault => ({
      fault: { ...fault, tookEffect, evidence: 'denied', failoverMs: fault.kind === 'pause' ? 700 : undefined },
    })),
  };
  const outcome = {
    ...decideWithoutHistory(record, { directory, policy }),
    ...{ name, plan, expect: null, seconds: 0, directory: directory.path, error: null },
    run: { ...planned, record, judgement, facts: { crashed: null, skipped: [] } },
  };
  if (!isKilled) appendRun(journal, outcome, { ...purpose, ...circumstances });
  return outcome;
}
