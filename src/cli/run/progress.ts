/**
 * Shows the progress of a run from its events: a live panel on a terminal; elsewhere a plain line for each phase, for each
 * fault, and every 15 seconds.
 */
import { formatDurationMs } from '../../base/duration.ts';
import type { ProcessId } from '../../base/names.ts';
import { styled } from '../../base/terminal-text.ts';
import { type Clock, every, nanosPerMs, nanosPerSecond } from '../../base/time.ts';
import { describeFault, type FaultRecord, type HistoryEvent } from '../../history/event.ts';
import { assertionsFunction } from '../../history/own-tests/assertions.ts';
import { ownTestsWorkload } from '../../history/own-tests/test-command.ts';
import type { Plan } from '../../run/plan.ts';
import type { SessionOptions } from '../../session/session.ts';
import { createPanel } from '../panel.ts';

/** The callbacks that `runAndJudge` takes. A notice stays on the screen when the panel goes. */
export interface Progress extends Required<Pick<SessionOptions, 'onEvent' | 'onProgress' | 'onNotice'>> {
  readonly close: () => void;
}

export interface ProgressOptions {
  readonly plan: Plan;
  readonly clock: Clock;
  readonly stream: NodeJS.WriteStream;
  /** Whether only notices are shown. */
  readonly quiet: boolean;
}

export function progressFor(options: ProgressOptions): Progress {
  const { quiet, stream } = options;
  if (!quiet) return stream.isTTY && !process.env['CI'] ? livePanel(options) : plainLines(options);
  const ignore = (): void => {};
  return { onEvent: ignore, onProgress: ignore, onNotice: text => void stream.write(`${text}\n`), close: ignore };
}

const plainIntervalMs = 15_000;
const panelIntervalMs = 120;

function plainLines({ plan, clock, stream }: ProgressOptions): Progress {
  const tally = emptyTally();
  const write = (text: string) => stream.write(`[${seconds(clock.now())}] ${text}\n`);
  const stop = every(clock, plainIntervalMs, () => write(operationsLine(tally, plan)));
  return {
    onEvent(event) {
      count(tally, event);
      const text = milestone(event, plan);
      if (text) write(text);
    },
    onProgress: write,
    onNotice: write,
    close: stop,
  };
}

function livePanel({ plan, clock, stream }: ProgressOptions): Progress {
  const tally = emptyTally();
  const panel = createPanel(stream);
  const draw = () => panel(panelLines({ tally, plan, time: clock.now(), width: stream.columns || 80 }).join('\n'));
  const above = (text: string) => {
    panel.clear();
    stream.write(`${styled('dim', `[${seconds(clock.now())}]`, { stream })} ${text}\n`);
    draw();
  };
  const stop = every(clock, panelIntervalMs, draw);
  return {
    onEvent(event) {
      count(tally, event);
      if (event.type === 'fault' && event.phase === 'end') above(milestone(event, plan) ?? '');
    },
    onProgress(line) {
      tally.phase = line;
      draw();
    },
    onNotice: above,
    close() {
      stop();
      panel.clear();
      panel.done();
    },
  };
}

function panelLines(view: { tally: Tally; plan: Plan; time: number; width: number }): string[] {
  const { tally, plan } = view;
  const limit = plan.timeLimitMs * nanosPerMs;
  const since = tally.mainBegan === null ? 0 : Math.min(limit, view.time - tally.mainBegan);
  const share = since / limit;
  const cells = Math.max(10, Math.min(40, view.width - 40));
  const bar = '█'.repeat(Math.round(share * cells)).padEnd(cells, '░');
  const faults = [...tally.active.values()].map(fault => styled('yellow', `  ▲ ${describeFault(fault)}`));
  return [
    `${styled('bold', tally.phase.padEnd(12))} ${bar} ${seconds(since)} of ${formatDurationMs(plan.timeLimitMs)}`,
    `  ${operationsLine(tally, plan)}`,
    ...(faults.length > 0 ? faults : [styled('dim', `  no fault is active (${tally.faults} so far)`)]),
  ];
}

/** The line for a phase or a fault; null for an operation. */
function milestone(event: HistoryEvent, { attach, workload }: Plan): string | null {
  if (event.type === 'phase') {
    const own = attach !== undefined ? attachedWords : workload === ownTestsWorkload ? ownTestsWords : {};
    return { ...phaseWords, ...own }[event.name];
  }
  if (event.type !== 'fault') return null;
  const { fault } = event;
  if (event.phase === 'begin') return `fault #${fault.id} begins: ${describeFault(fault)}`;
  const effect = fault.tookEffect ? 'took effect' : 'took NO effect';
  return `fault #${fault.id} ended: ${describeFault(fault)}; it ${effect}: ${fault.evidence ?? 'no evidence'}`;
}

const phaseWords = {
  start: 'start: starting the nodes',
  warmup: 'warm-up: does the client understand the store?',
  main: 'main: clients work while faults come and go',
  heal: 'heal: undoing every fault',
  settle: 'settle: letting the replicas catch up',
  'final-reads': 'final reads: asking every node what it holds',
  liveness: 'liveness: does the store still accept writes?',
  stop: 'stop: stopping the nodes',
} as const;

/** For nodes that were there before the run. */
const attachedWords = { start: 'start: joining the nodes', stop: 'stop: leaving the nodes as they were' } as const;

const ownTestsWords = {
  warmup: 'first: a command of the tests prepares them',
  main: 'main: the tests run while faults come and go',
  settle: 'end: the tests say whether everything is right again',
} as const;

function count(tally: Tally, event: HistoryEvent): void {
  switch (event.type) {
    case 'invoke':
      if (event.f === assertionsFunction) tally.asking.add(event.process);
      else tally.invoked++;
      break;
    case 'ok':
    case 'fail':
    case 'info':
      if (!tally.asking.has(event.process)) tally.ended[event.type]++;
      break;
    case 'phase':
      tally.phase = event.name;
      if (event.name === 'main') tally.mainBegan = event.time;
      break;
    case 'fault':
      if (event.phase === 'begin') {
        tally.faults++;
        tally.active.set(event.fault.id, event.fault);
      } else tally.active.delete(event.fault.id);
      break;
    default:
  }
}

function operationsLine(tally: Tally, { workload }: Plan): string {
  const { ok, fail, info } = tally.ended;
  const hasOwnTests = workload === ownTestsWorkload;
  // Many systems have no test commands, and a row of zeros would look like a standstill.
  if (hasOwnTests && tally.invoked === 0) {
    return tally.mainBegan === null ? 'the tests have not begun' : 'the system runs its own tests';
  }
  if (tally.phase === 'start') return 'the nodes are not ready yet';
  return `${tally.invoked} ${hasOwnTests ? 'test commands' : 'operations'}: ${ok} ok, ${fail} failed, ${info} unknown, ${tally.invoked - ok - fail - info} open`;
}

type Tally = ReturnType<typeof emptyTally>;

function emptyTally() {
  return {
    phase: 'start',
    mainBegan: null as number | null,
    invoked: 0,
    ended: { ok: 0, fail: 0, info: 0 },
    active: new Map<number, FaultRecord>(),
    faults: 0,
    /** Processes by which we ask for the assertions of tests. They are no clients. */
    asking: new Set<ProcessId>(),
  };
}

function seconds(time: number): string {
  return `${(time / nanosPerSecond).toFixed(1).padStart(5)} s`;
}
