/**
 * One node: a holder that owns the network, and the store's container in it, which can be killed, paused and started
 * again without losing its address, its rules or its data.
 *
 * A container that was there before the run already runs when its pod is started for the first time.
 *
 * Calls on a node are carried out one after the other.
 */
import { present } from '../../../base/assert.ts';
import { OrdealError } from '../../../base/errors.ts';
import type { NodeName } from '../../../base/names.ts';
import { type Clock, nanosPerMs, repeatUntil, sleep, withDeadline } from '../../../base/time.ts';
import { turns } from '../../../base/turns.ts';
import type { ProcessState } from '../../cluster.ts';
import { healthCheckIn, untilHealthy } from '../container/health.ts';
import { Restarts } from '../container/restarts.ts';
import { runPostStart } from '../container/post-start.ts';
import type { ContainerLog } from '../container/container-log.ts';
import { nullIfMissing, statusOf, unless } from '../engine/engine.ts';
import type { OwnContainer } from '../ownership.ts';
import type { NodeAddress, PodSpec } from '../spec.ts';
import type { Startable } from '../start-order.ts';
import type { Holder } from './holder.ts';
import { openPorts } from './open-ports.ts';
import type { OwnData } from './volumes.ts';

/** The parts of a node, created and not yet started. */
export interface PodParts {
  readonly node: NodeAddress;
  readonly spec: PodSpec;
  readonly holder: Holder;
  /** The store's own container. */
  readonly container: OwnContainer;
  /** The same with the version to which the node can be upgraded. */
  readonly upgraded?: OwnContainer | undefined;
  readonly beside: readonly OwnContainer[];
  /** Omitted unless the run has created a volume for the node's data. */
  readonly data?: OwnData | undefined;
  readonly log: ContainerLog;
  /** Whether the store is a child of the seccomp wrapper; see `points/`. */
  readonly isWrapped?: boolean;
}

export interface PodOptions extends PodParts {
  readonly clock: Clock;
  /** Null when clients may use the node; otherwise what is missing. */
  readonly ready: (signal: AbortSignal) => Promise<string | null>;
  readonly readyDeadlineMs: number;
  /** Called when the node died although the harness did not kill it. */
  readonly onTrouble: (sentence: string) => void;
  /** Called when the first start takes long, with what is missing. */
  readonly onLate: (sentence: string) => void;
  /** Called whenever the container was started or found running, before the node is ready. Idempotent. */
  readonly onStarted: () => Promise<void>;
}

const askEveryMs = 25;
const oneAnswerMs = 1_000;
const lateMs = 5_000;
const deathMs = 10_000;
const noticedWithinMs = 8_000;
const lingersMs = 2_000;
/** Many nodes open their port, fail to join and exit, so a restart policy still applies this long after they seemed ready. */
const joinsWithinMs = 2_000;

interface Life {
  isKilled: boolean;
  readyAt?: number;
  /** The code with which it exited, if its restart policy applies. */
  restartsAfter?: number;
}

export class Pod implements Disposable {
  readonly name: NodeName;
  readonly parts: PodParts;
  readonly restarts: Restarts;
  /** Asked after an unexpected death: whether an injected kill or I/O error explains it. */
  wasTrapped: (() => Promise<boolean>) | null = null;
  /** The store's container of each version. */
  readonly versions: readonly OwnContainer[];
  /** The one that runs, or is started next. Only `choose` changes it. */
  container: OwnContainer;
  /** See `ProcessState.isDamaged`. */
  isDamaged = false;
  private slowestStartMs = 0;
  private readonly options: PodOptions;
  private readonly inTurn = turns();
  /** Whether the death of the latest process is expected. Each has its own, because a death may be reported after a restart. */
  private process: Life = { isKilled: true };
  /** Further reasons why its death would be no surprise: a fault takes away what it needs. */
  private readonly excuses = new Set<string>();
  /** Excuses that no longer hold, but are still accepted for a moment: how to cancel their timers. */
  private readonly lifted = new Map<string, () => void>();
  private hasRun = false;
  private wasReady = false;
  /** The main process was stopped by SIGSTOP. */
  private stopped = false;
  /** Resolves when the process that was started last has ended; null once that process was ready. */
  private starting: Promise<string> | null = null;
  private readonly closed = new AbortController();

  constructor(options: PodOptions) {
    this.name = options.node.name;
    this.parts = options;
    this.restarts = new Restarts(this.name, options.spec.restart);
    this.options = options;
    this.versions = options.upgraded ? [options.container, options.upgraded] : [options.container];
    this.container = options.container;
  }

  /** The container that is started next. The other one must have ended. */
  choose(version: 'old' | 'new'): Promise<void> {
    return this.inTurn(async () => {
      const { container, upgraded } = this.options;
      const { status } = await this.inspect();
      if (status !== 'dead') throw new Error(`${this.name} is ${status}: only a dead node may change its version`);
      this.container = version === 'old' ? container : present(upgraded, 'the node has another version');
    });
  }

  /**
   * As long as an excuse holds, the death of the node is not reported as a crash; and for a moment longer, because a
   * death is noticed a little later than it happens.
   */
  excuse(reason: string, holds: boolean): void {
    this.lifted.get(reason)?.();
    this.lifted.delete(reason);
    if (holds) this.excuses.add(reason);
    else {
      const cancel = this.options.clock.schedule(lingersMs, () => void this.excuses.delete(reason));
      this.lifted.set(reason, cancel);
    }
  }

  /** Ends an excuse once the node has responded or is known to be dead, because a busy engine notices a death seconds later. */
  async endExcuse(reason: string): Promise<void> {
    if (!this.excuses.has(reason)) return;
    const { clock, ready } = this.options;
    const isKnown = async (): Promise<boolean> => {
      if ((await this.inspect()).status === 'dead') return (this.process.isKilled = true);
      return (await withDeadline({ clock, deadlineMs: oneAnswerMs, what: this.name }, ready).catch(String)) === null;
    };
    await repeatUntil({ clock, withinMs: noticedWithinMs, everyMs: 200 }, isKnown, Boolean);
    this.excuse(reason, false);
  }

  /** The first start. Some nodes need this one only to be started, so that does not wait until it is ready. */
  firstStart(signal: AbortSignal): Startable & { ready(): Promise<void> } {
    let ready = Promise.resolve();
    let healthy: Promise<void> | undefined;
    const getHealthy = async (): Promise<void> => {
      const check = await healthCheckIn(this.container);
      if (!check) return await ready;
      // Readiness may need the nodes that are waiting for this one, so only its failure counts.
      const passed = untilHealthy(check, { ...this.options, name: this.name, signal });
      await Promise.race([passed, ready.then(() => passed)]);
    };
    return {
      name: this.name,
      dependsOn: this.options.spec.dependsOn ?? {},
      start: async () => {
        await this.startProcess(signal);
        ready = this.inTurn(() => this.getReady(signal));
      },
      reached: condition => (condition === 'started' ? Promise.resolve() : (healthy ??= getHealthy())),
      ready: () => ready,
    };
  }

  start(signal?: AbortSignal): Promise<void> {
    return this.inTurn(async () => {
      this.restarts.reset();
      if ((await this.inspect()).status === 'dead') await this.startProcess(signal);
      await this.getReady(signal);
    });
  }

  kill(): Promise<void> {
    return this.inTurn(() => this.killNow());
  }

  terminate(graceMs: number): Promise<void> {
    return this.inTurn(async () => {
      this.process.isKilled = true;
      await this.signal('SIGTERM');
      if (!(await this.diesWithin(graceMs))) await this.killNow();
    });
  }

  pause(what: 'all' | 'main' = 'all'): Promise<void> {
    return this.inTurn(async () => {
      // 409: the container is paused or dead already.
      if (what === 'all') return await unless([409], this.container.pause());
      // The wrapper passes SIGTSTP on as SIGSTOP.
      await this.signal(this.parts.isWrapped ? 'SIGTSTP' : 'SIGSTOP');
      this.stopped = true;
    });
  }

  resume(): Promise<void> {
    return this.inTurn(async () => {
      // 409 and 500: the container is not paused.
      await unless([409, 500], this.container.unpause());
      if (this.stopped) await this.signal('SIGCONT');
      this.stopped = false;
    });
  }

  /** No longer waits for the end of the process. */
  [Symbol.dispose](): void {
    this.closed.abort();
  }

  /** Answers at once, even while another call is being carried out. */
  async inspect(): Promise<ProcessState> {
    const state = (await this.container.inspect().catch(nullIfMissing))?.State;
    const damage = this.isDamaged && ({ isDamaged: true } as const);
    if (!state?.Running || state.Pid === 0) return { status: 'dead', pid: null, ...damage };
    const paused = state.Paused || (this.stopped && (await this.isStopped(state.Pid)));
    return { status: paused ? 'paused' : 'running', pid: state.Pid, ...damage };
  }

  private async killNow(): Promise<void> {
    this.process.isKilled = true;
    await this.signal('SIGKILL');
    if (!(await this.diesWithin(deathMs))) throw new Error(`still running ${deathMs / 1000} s after SIGKILL`);
  }

  private async signal(signal: string): Promise<void> {
    // 409: the container is dead already.
    await unless([409], this.container.kill({ signal }));
  }

  private async isStopped(pid: number): Promise<boolean> {
    const { Processes } = (await this.container.top({ ps_args: '-eo pid,ppid,stat' })) as { Processes: string[][] };
    return Processes.some(
      ([id, parent, state]) => Number(this.parts.isWrapped ? parent : id) === pid && state?.startsWith('T'),
    );
  }

  private async startProcess(signal?: AbortSignal): Promise<void> {
    const { log, beside } = this.options;
    log.mark('start');
    await log.follow(this.container);
    this.process = { isKilled: false };
    this.stopped = false;
    await unless([304], this.container.start()).catch((cause: Error) => {
      const hint = 'check that the command is right and that the image contains it';
      const message = `${this.name} could not be started: ${cause.message}`;
      throw new OrdealError(message, { code: 'NODE_NOT_STARTED', hint, cause });
    });
    this.starting = this.watch();
    const isFirst = !this.hasRun;
    this.hasRun = true;
    if (isFirst) await runPostStart({ ...this.options, name: this.name, signal });
    await Promise.all(beside.map(container => unless([304], container.start())));
  }

  /** Resolves with a sentence when the process that was just started has ended. */
  private watch(): Promise<string> {
    const watched = this.process;
    const ended = this.container
      .wait({ condition: 'not-running', abortSignal: this.closed.signal })
      .then(async ({ StatusCode }: { StatusCode: number }) => {
        const { log, onTrouble, spec, clock } = this.options;
        const wasStarting = clock.now() < (watched.readyAt ?? Infinity) + joinsWithinMs * nanosPerMs;
        const wasTrapped = this.wasTrapped?.().catch(() => false);
        await log.ended();
        log.mark(`ended, exit code ${StatusCode}`);
        const advice =
          StatusCode === 0 ? ' (a container stops when its program daemonises; a one-off job cannot be a node)' : '';
        const sentence = `${this.name} exited with code ${StatusCode}${this.restarts.suffix}${advice}: ${log.lastWords()}`;
        const isOver = spec.mayEnd === true && StatusCode === 0;
        const isExpected = watched.isKilled || this.isDamaged || this.excuses.size > 0 || isOver;
        if (isExpected || (await wasTrapped)) return sentence;
        if (wasStarting && this.restarts.allows(StatusCode)) {
          watched.restartsAfter = StatusCode;
          this.inTurn(() => this.restart(watched, this.closed.signal)).catch((error: Error) => {
            if (!this.excuses.has('closing')) onTrouble(error.message);
          });
        } else onTrouble(sentence);
        return sentence;
      });
    // At the end of the run the container is removed while this waits.
    ended.catch(() => undefined);
    return ended;
  }

  /** Does nothing if the node was killed or started in the meantime. */
  private async restart(ended: Life, signal?: AbortSignal): Promise<void> {
    if (this.process !== ended || ended.isKilled) return;
    await sleep(this.options.clock, this.restarts.delayMs, signal);
    this.restarts.count(present(ended.restartsAfter));
    await this.startProcess(signal);
    await this.getReady(signal);
  }

  private async getReady(signal?: AbortSignal): Promise<void> {
    await this.options.onStarted();
    if (this.starting === null) return;
    const { clock, ready, log } = this.options;
    const since = clock.now();
    // A damaged node may hang for good, which must not hold up the run.
    const patienceMs = this.isDamaged ? lateMs + 3 * this.slowestStartMs : Infinity;
    const readyDeadlineMs = Math.min(this.options.readyDeadlineMs, patienceMs);
    const life: { end: string | null } = { end: null };
    void this.starting.then(
      sentence => (life.end = sentence),
      () => undefined,
    );
    const wait = (withinMs: number): Promise<string | null> =>
      repeatUntil(
        { clock, withinMs, everyMs: askEveryMs, signal },
        () =>
          withDeadline({ clock, deadlineMs: oneAnswerMs, what: this.name }, ready).catch(
            (error: Error) => error.message || error.name,
          ),
        answer => answer === null || life.end !== null,
      );
    const firstMs = Math.min(lateMs, readyDeadlineMs);
    let missing = await wait(firstMs);
    if (missing !== null && life.end === null) {
      if (!this.wasReady) this.options.onLate(`${this.name} is not ready yet: ${missing}; ${await this.openPorts()}`);
      missing = await wait(readyDeadlineMs - firstMs);
    }
    if (this.process.restartsAfter !== undefined) return await this.restart(this.process, signal);
    if (missing === null) {
      this.process.readyAt = clock.now();
      this.slowestStartMs = Math.max(this.slowestStartMs, (clock.now() - since) / nanosPerMs);
      this.wasReady = true;
      this.starting = null;
      return;
    }
    if (this.isDamaged) return;
    const ports = life.end === null ? await this.openPorts() : '';
    const late = `${this.name} is not ready after ${readyDeadlineMs / 1000} s: ${missing}; ${ports}; ${log.lastWords()}`;
    throw new OrdealError(life.end ?? late, {
      code: 'NODE_NOT_READY',
      hint: 'the full log is in the run directory; for a custom system, check ports and ready, and put nodes with another role in a group with clients: false',
      place: { file: log.path },
    });
  }

  private openPorts(): Promise<string> {
    return openPorts(this.parts.holder.shell).catch(() => 'its ports are not known');
  }

  private async diesWithin(withinMs: number): Promise<boolean> {
    const { clock } = this.options;
    try {
      await withDeadline({ clock, deadlineMs: withinMs, what: `the end of ${this.name}` }, signal =>
        this.container.wait({ condition: 'not-running', abortSignal: signal }),
      );
      return true;
    } catch (error) {
      if (statusOf(error) === 404) return true;
      return (await this.inspect()).status === 'dead';
    }
  }
}
