/**
 * Copies the history of a recording up to a crash. Operations that were acknowledged before it keep their results, and the outcome of
 * all others is unknown.
 *
 * The history and the logs have different clocks. In the doubt that remains, an operation has begun and is not acknowledged.
 */
import type { Nanos, ProcessId } from '../../base/names.ts';
import type { Completion, FaultRecord, HistoryEvent } from '../../history/event.ts';
import type { Recorder } from '../../history/record/recorder.ts';

export interface Prefix {
  readonly events: readonly HistoryEvent[];
  /** The crash was at one of these times of the history, or between them. */
  readonly earliest: Nanos;
  readonly latest: Nanos;
}

type PrefixRecorder = Pick<Recorder, 'invoke' | 'complete' | 'fault' | 'role' | 'phase'>;

const inFlight: Completion = { type: 'info', error: 'in flight at the crash' };

/** `at` is called before each event, with its time. */
export function copyPrefix({ events, earliest, latest }: Prefix, to: PrefixRecorder, at: (time: Nanos) => void): void {
  const open = new Set<ProcessId>();
  const faults = new Map<number, FaultRecord>();
  let unused = events.reduce((most, event) => Math.max(most, 'process' in event ? event.process + 1 : 0), 0);
  for (const event of events) {
    if (event.time > latest) break;
    at(event.time);
    if (event.type === 'invoke') {
      // Its process may still wait for a response that came too late to count.
      const process = open.has(event.process) ? unused++ : event.process;
      to.invoke({ ...event, process });
      open.add(process);
    } else if (event.time >= earliest) {
      continue;
    } else if ('process' in event) {
      to.complete(event.process, event);
      open.delete(event.process);
    } else if (event.type === 'fault') {
      to.fault(event.phase, event.fault);
      if (event.phase === 'begin') faults.set(event.fault.id, event.fault);
      else faults.delete(event.fault.id);
    } else if (event.type === 'role') {
      to.role(event.node, event);
    } else if (event.type === 'phase' && (event.name === 'warmup' || event.name === 'main')) {
      to.phase(event.name);
    }
  }
  if (Number.isFinite(latest)) at(Math.round(latest));
  for (const process of open) to.complete(process, inFlight);
  for (const fault of faults.values()) to.fault('end', { ...fault, tookEffect: true, evidence: 'the crash ended it' });
}
