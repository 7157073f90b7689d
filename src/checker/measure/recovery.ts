/**
 * How long the system stood still after each fault: the time without an `ok` once no fault could explain it any more.
 *
 * ```
 * #1      |######|
 * #2          |######|                          |####|
 * ok  |||||                          |||||||||||
 *                    ^ healed        ^ recovered
 * ```
 *
 * Faults that overlap are healed together, when the last of them ends. A node that was killed is healed when it is started
 * again, not when it is ready. A fault that had no effect explains nothing. The end of a fault can itself disturb a system that
 * had coped with it, so a standstill counts if it begins within 2 s. It lasts at most until the next fault.
 *
 * How it can mislead: time in which no client asked does not count, and this includes the time between the last fault and the
 * final reads. A slow rate of operations looks like a slow recovery, and so does a machine that stood still itself.
 */
import { countBelow } from '../../base/bisect.ts';
import type { Nanos } from '../../base/names.ts';
import { formatNanos, nanosPerSecond } from '../../base/time.ts';
import { columnsOf } from '../../history/columns/columns.ts';
import { type FaultRecord, nameFault } from '../../history/event.ts';
import { type FaultWindow, type History, hasTimes, phaseStart } from '../../history/history.ts';
import { answerTimes, type Span } from './answer-times.ts';
import { askedUntil } from './asked-until.ts';

export interface Recovery {
  /** The fault that ended last before the standstill. */
  readonly fault: Pick<FaultRecord, 'id' | 'kind' | 'description'>;
  /** When it was no longer in force. Nodes that were started again then get ready before the fault is said to have ended. */
  readonly healed: Nanos;
  /** When the standstill began: at `healed`, or with an `ok` soon after. */
  readonly from: Nanos;
  /** How long clients asked and nothing succeeded. */
  readonly time: Nanos;
}

const aftershock: Nanos = 2 * nanosPerSecond;

/**
 * One for each time at which the last fault in force had ended, in order of time, if clients asked for anything after that.
 * Empty for a history without times.
 */
export function recoveries(history: History): readonly Recovery[] {
  const lastCall = columnsOf(history.operations).callTime.at(-1);
  if (lastCall === undefined || history.faults.length === 0 || !hasTimes(history)) return [];
  const { ok } = answerTimes(history.operations);
  const idle = { from: askedUntil(history), to: phaseStart(history, 'final-reads')?.time ?? Number.POSITIVE_INFINITY };
  // Between the final reads that follow, nobody asks again and again.
  const recovered = ok[countBelow(ok, idle.to)] ?? Number.POSITIVE_INFINITY;
  const asked = ({ from, to }: Span): Nanos =>
    to - from - Math.max(0, Math.min(to, idle.to) - Math.max(from, idle.from));
  return heals(history.faults).flatMap(({ fault: { id, kind, description }, healed, next }) => {
    const end = Math.min(next, lastCall, recovered);
    let longest = { from: healed, time: 0 };
    for (let from = healed, at = countBelow(ok, healed); from < Math.min(end, healed + aftershock); at++) {
      const to = Math.min(ok[at] ?? end, end);
      const time = asked({ from, to });
      if (time > longest.time) longest = { from, time };
      from = to;
    }
    return longest.time === 0 ? [] : { fault: { id, kind, description }, healed, ...longest };
  });
}

/** The slowest; null when no fault ended. */
export function slowestRecovery(history: History): Recovery | null {
  return recoveries(history).toSorted((left, right) => right.time - left.time)[0] ?? null;
}

/** `13.100 s from 20.900 s on, after fault #3 (partition n1 | n2 n3) was lifted at 20.500 s` */
export function recoveryInWords({ fault, healed, from, time }: Recovery): string {
  return `${formatNanos(time)} from ${formatNanos(from)} on, after ${nameFault(fault)} was lifted at ${formatNanos(healed)}`;
}

interface Heal {
  readonly fault: FaultRecord;
  readonly healed: Nanos;
  /** When the next fault began. */
  readonly next: Nanos;
}

function heals(faults: readonly FaultWindow[]): readonly Heal[] {
  const inForce = faults
    .filter(({ fault }) => fault.tookEffect !== false)
    .map(({ fault, beginTime, endTime }) => ({ fault, from: beginTime, to: fault.releasedAt ?? endTime }))
    .toSorted((left, right) => left.from - right.from);
  const found: Heal[] = [];
  let last = inForce[0];
  for (const next of [...inForce.slice(1), null]) {
    const from = next?.from ?? Number.POSITIVE_INFINITY;
    if (last && last.to < from) found.push({ fault: last.fault, healed: last.to, next: from });
    if (next && next.to > (last?.to ?? 0)) last = next;
  }
  return found;
}
