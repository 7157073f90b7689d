/**
 * Problems of a run that no checker reports, in sentences.
 */
import { beyondQuarantine, quarantineInWords } from '../gate/quarantine.ts';
import type { ReportData } from './data.ts';

export function problems({ truncated, run, verdict, diagnosis }: Omit<ReportData, 'markdown'>): readonly string[] {
  const { crashed, errors = [], notReady = [], endedEarly, interrupted } = run?.facts ?? {};
  const all = [
    ...(truncated === null ? [] : [`The history is incomplete: ${truncated}`]),
    ...(['error', 'limit'].includes(verdict.verdict) ? verdict.reasons : []),
    ...(crashed ? [crashed] : []),
    ...beyondQuarantine(diagnosis),
    ...quarantineInWords(diagnosis.findings),
    ...errors,
    ...notReady,
    ...(endedEarly === undefined ? [] : [`The run ended early: ${endedEarly}`]),
    ...(interrupted ? ['The run was interrupted. What was recorded until then was judged.'] : []),
  ];
  return [...new Set(all)];
}
