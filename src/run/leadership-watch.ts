/** Feeds the events of a run to a `Leadership`, as `leadershipIn` does with a recorded history. */
import type { ProcessId } from '../base/names.ts';
import type { Leadership } from '../checker/convergence/leadership.ts';
import type { HistoryEvent, InvokeEvent } from '../history/event.ts';

export function watchLeadership(leadership: Leadership): (event: HistoryEvent) => void {
  const pending = new Map<ProcessId, { readonly invocation: InvokeEvent; readonly ended: number }>();
  const faults = { begin: 0, end: 0 };
  let finalsBegin = Infinity;
  return event => {
    if (event.type === 'invoke') pending.set(event.process, { invocation: event, ended: faults.end });
    else if (event.type === 'fault') faults[event.phase]++;
    else if (event.type === 'phase' && event.name === 'final-reads') finalsBegin = event.index;
    else if ('process' in event) {
      const asked = pending.get(event.process);
      if (asked === undefined) return;
      if (event.type === 'info') pending.delete(event.process);
      const { node, f, key, index } = asked.invocation;
      const calmPeriod = faults.begin === asked.ended ? asked.ended : null;
      const { type: outcome, errorCode } = event;
      leadership.see({ node, f, key, outcome, errorCode, calmPeriod, isFinal: index > finalsBegin });
    }
  };
}
