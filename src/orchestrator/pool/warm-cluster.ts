/**
 * A cluster that serves many runs, at once and one after the other. Starting one takes as long as a short run, and some bugs need
 * a store with data and a past. To each run it is a system like any other.
 *
 * How it can mislead: a failure may need what earlier runs have left, such as a long log. Its plan then fails less often on a new
 * cluster. So each run also gets a plan that includes what came before.
 */
import { cpSync } from 'node:fs';
import { basename, join } from 'node:path';
import { present } from '../../base/assert.ts';
import { OrdealError } from '../../base/errors.ts';
import { removeIfOwn, uniqueFolder } from '../../base/own-folder.ts';
import { countOf } from '../../base/text.ts';
import { type Clock, withDeadline } from '../../base/time.ts';
import { EarlierData } from '../../run/mix/earlier-data.ts';
import { asEarlier } from '../../run/mix/mix-plan.ts';
import { deadlines } from '../../run/nemesis/heal.ts';
import type { EarlierPlan, PlannedRun } from '../../run/plan.ts';
import { runDirectory } from '../../run/run-directory.ts';
import type { Capability } from '../../runtime/cluster.ts';
import type { OpenOptions, OpenSystem, System } from '../../system/system.ts';
import { changesCluster, clusterKind, mayLoseData, preparationsFor } from './cluster-kind.ts';
import { type ClusterLogs, copyNewLogs, keyRange, metered, mostKeyRanges } from './cluster-share.ts';

/** A small part of a node's volume. A full disk is a fault of its own. */
const mostBytes = 24 * 1024 * 1024;
const mostRuns = 50;
const mostNamespaces = 200;

export interface WarmOptions {
  /** Gets a folder for the logs of the cluster, as long as that exists. */
  readonly out: string;
  /** Must outlive every run. */
  readonly clock: Clock;
}

interface Started extends ClusterLogs {
  readonly open: OpenSystem;
  readonly kind: string;
  readonly prepared: readonly Capability[];
  readonly plans: EarlierPlan[];
  shares: number;
  bytes: number;
  isSpent: boolean;
}

/** Holds at most one cluster, which it starts when a run asks for it. */
export class WarmCluster implements AsyncDisposable {
  /** What had run on the cluster before the latest runs. */
  past: readonly EarlierPlan[] = [];
  readonly data = new EarlierData();
  private readonly options: WarmOptions;
  private started: Started | null = null;

  constructor(options: WarmOptions) {
    this.options = options;
  }

  get isRunning(): boolean {
    return this.started !== null && !this.started.isSpent;
  }

  /** Whether the plan would run on the cluster that is there. */
  suits(planned: PlannedRun, kind = clusterKind(planned)): boolean {
    const { started } = this;
    if (started?.kind !== kind || started.isSpent || started.bytes > mostBytes) return false;
    const mostShares = started.open.inNamespace ? mostNamespaces : mostKeyRanges;
    const hasRoom =
      started.plans.length < mostRuns && started.shares + (planned.plan.alongside?.length ?? 0) < mostShares;
    return hasRoom && preparationsFor(planned).every(each => started.prepared.includes(each));
  }

  /** A system for each run of a mix. The first that is opened starts a cluster, unless the one that is there suits and is well. */
  systemsFor(runs: readonly PlannedRun[]): readonly System[] {
    let ready: Promise<Started | null> | undefined;
    this.past = [];
    return runs.map((planned, at) => ({
      ...planned.system,
      open: async options => {
        const started = await (ready ??= this.clusterFor(present(runs[0]), options));
        return started
          ? await this.shareOf(started, { ...options, isFirst: at === 0 })
          : await planned.system.open(options);
      },
    }));
  }

  /** Starts a new cluster for a survey, which gets the first range of keys. It is prepared for the faults of the plan. Runs that suit it take it over. */
  async openForQuestions(planned: PlannedRun, options: OpenOptions): Promise<OpenSystem> {
    await this[Symbol.asyncDispose]();
    const kind = clusterKind(planned);
    if (kind === null) return await planned.system.open(options);
    const started = await this.start(planned, kind, { ...options, needs: new Set(preparationsFor(planned)) });
    this.started = started;
    started.shares++;
    return { ...started.open, [Symbol.asyncDispose]: () => copyNewLogs(started, new Map(), options.directory) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { started } = this;
    this.started = null;
    this.data.forget();
    if (started === null) return;
    await started.open[Symbol.asyncDispose]();
    removeIfOwn(started.folder);
  }

  /** Never rejects: what the runs on a cluster have found stays true when it cannot be removed. */
  async remove(onNotice?: (sentence: string) => void): Promise<void> {
    try {
      await this[Symbol.asyncDispose]();
    } catch (error) {
      const { message, hint } = error instanceof OrdealError ? error : { message: String(error), hint: null };
      onNotice?.(`a cluster could not be removed: ${message}${hint === null ? '' : `; ${hint}`}`);
    }
  }

  /** Null if the run needs a cluster to itself. */
  private async clusterFor(planned: PlannedRun, options: OpenOptions): Promise<Started | null> {
    const kind = clusterKind(planned);
    if (!this.suits(planned, kind) || !(await this.isWell(options.signal))) await this[Symbol.asyncDispose]();
    if (kind === null) return null;
    if (this.started) options.onCapabilities?.(this.started.open.cluster);
    const started = (this.started ??= await this.start(planned, kind, options));
    this.past = [...started.plans];
    started.plans.push(asEarlier(planned.plan));
    started.isSpent ||= changesCluster(planned);
    if (mayLoseData(planned)) this.data.forget();
    return started;
  }

  private async isWell(signal: AbortSignal): Promise<boolean> {
    const limit = { clock: this.options.clock, signal, deadlineMs: deadlines.askMs, what: 'the cluster' };
    const isSettled = async (stop: AbortSignal) => ((await this.started?.open.settled?.(stop)) ?? null) === null;
    return await withDeadline(limit, isSettled).catch(() => false);
  }

  private async start(planned: PlannedRun, kind: string, options: OpenOptions): Promise<Started> {
    const { out, clock } = this.options;
    const folder = uniqueFolder(join(out, 'cluster-')).path;
    const open = await planned.system.open({ ...options, clock, directory: folder }).catch((error: unknown) => {
      cpSync(folder, options.directory, { recursive: true });
      removeIfOwn(folder);
      throw movedTo(error, { from: folder, to: options.directory });
    });
    const started: Started = {
      ...{ open, folder, kind, prepared: preparationsFor(planned) },
      ...{ copiedBytes: new Map(), plans: [], shares: 0, bytes: 0, isSpent: false },
    };
    void open.cluster.crashed.then(() => {
      started.isSpent = true;
    });
    return started;
  }

  private async shareOf(started: Started, options: OpenOptions & { readonly isFirst: boolean }): Promise<OpenSystem> {
    const { open } = started;
    const [number, since] = [started.shares++, new Map(started.copiedBytes)];
    const own = { ...open, ...((await open.inNamespace?.(options)) ?? keyRange(open, number)) };
    const file = basename(runDirectory(options.directory).planWithPast);
    const note = `the cluster had served ${countOf(this.past.length, 'other run')} before; after a failure, ${file} repeats them too`;
    return {
      ...own,
      ...(this.past.length > 0 && { notes: [...(own.notes ?? []), note] }),
      connect: async (node, process) => metered(await own.connect(node, process), bytes => (started.bytes += bytes)),
      [Symbol.asyncDispose]: () => copyNewLogs(started, since, options.directory),
    };
  }
}

/** An error may name the log of a node. */
function movedTo(error: unknown, { from, to }: { readonly from: string; readonly to: string }): unknown {
  if (!(error instanceof OrdealError) || error.place === null) return error;
  return error.with({ place: { ...error.place, file: error.place.file.replace(from, to) } });
}
