/**
 * Which faults can have made a violation possible, the likeliest first.
 *
 * A violation has two moments: when something was promised (a write was acknowledged), and when the promise was broken (a read
 * did not show it). A fault that was active at one of them comes first, and among these one that had not ended yet, and one that
 * kept nodes apart. Next come faults in between that may have made a node forget, and then all others in between. Without any of
 * these, all that came before.
 *
 * How it can mislead: that a fault was active does not prove that it was the cause.
 */
import type { FaultWindow, History } from '../history/history.ts';
import type { Operation } from '../history/operation.ts';

export interface Moments {
  readonly promised: Operation;
  readonly broken: Operation;
}

export interface Causes {
  readonly faults: readonly FaultWindow[];
  /** Whether the first of them was active when something was promised, or when the promise was broken. */
  readonly during: 'promised' | 'broken' | null;
}

export function causesOf(history: History, { promised, broken }: Moments): Causes {
  const faults = history.faults.filter(({ fault, begin }) => fault.tookEffect !== false && begin < endOf(broken));
  // The store had survived the other faults, which belong to the recording.
  const crashes = faults.filter(({ fault }) => fault.kind === 'crash-state');
  if (crashes.length > 0) return { faults: crashes, during: null };
  const near = faults.filter(({ fault, end }) => end > promised.call || fault.damaged);
  if (near.length === 0) return { faults, during: null };
  const weightOf = (window: FaultWindow): number => {
    const kind = window.fault.groups ? 1 : 0;
    if (isActive(window, promised)) return 8 + kind + (window.end > endOf(promised) ? 2 : 0);
    if (isActive(window, broken)) return 4 + kind + (window.end > endOf(broken) ? 2 : 0);
    // Damage outlasts the fault that caused it.
    if (window.fault.damaged) return 3;
    return window.fault.forgets === 'nothing' ? 1 : 2;
  };
  const inOrder = near.toSorted((one, other) => weightOf(other) - weightOf(one));
  const [first] = inOrder;
  const during = first && isActive(first, promised) ? 'promised' : first && isActive(first, broken) ? 'broken' : null;
  return { faults: inOrder, during };
}

function isActive({ begin, end }: FaultWindow, operation: Operation): boolean {
  return begin < endOf(operation) && end > operation.call;
}

/** Of an operation without an outcome only the call is certain. */
function endOf({ call, return: end }: Operation): number {
  return Number.isFinite(end) ? end : call;
}
