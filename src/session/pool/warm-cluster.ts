/**
 * A cluster that serves one run after the other, because starting and stopping it takes as long as a short run.
 *
 * To each run it is a system like any other: the run has keys of its own, and gets the part of the logs that was written meanwhile.
 *
 * How it can mislead: a failure may need what earlier runs have left in the cluster, such as a long log. Its plan then fails less often
 * on a fresh one. A note of the run says how many came before it.
 */
import { cpSync, createReadStream, createWriteStream, mkdirSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { canonicalJson } from '../../base/canonical-json.ts';
import { OrdealError } from '../../base/errors.ts';
import { removeIfOwn, uniqueFolder } from '../../base/own-folder.ts';
import { countOf } from '../../base/text.ts';
import { type Clock, withDeadline } from '../../base/time.ts';
import { capabilitiesFor, faultKind } from '../../fault/kinds/catalogue.ts';
import { deadlines } from '../../run/nemesis/heal.ts';
import type { PlannedRun } from '../../run/plan.ts';
import { ownPart, withOwnKeys } from '../../system/own-keys.ts';
import type { OpenOptions, OpenSystem, System } from '../../system/system.ts';

/** More than any run uses. With `mostRuns`, all keys have 32 bits. */
const keysPerRun = 10_000_000;
/** Comparing what the nodes store takes longer with every run. */
const mostRuns = 50;

/** Runs with the same text can share a cluster. Null: this one needs a fresh cluster. */
export function clusterKind(planned: PlannedRun): string | null {
  const { plan, system, workload, faults } = planned;
  if (!system.isReusable || !workload.isKeyed || mustRunAlone(planned)) return null;
  // Large values would fill the disks of a cluster that serves many runs.
  if (plan.valueBytes !== undefined) return null;
  if (plan.schedule.some(({ kind }) => faultKind(kind, faults).needsFreshCluster)) return null;
  // A user's nodes load libfaketime only for runs with clock faults.
  const fakesTime = 'described' in plan.system && capabilitiesFor(plan.schedule, faults).has('clock');
  return canonicalJson([fakesTime, plan.system, plan.nodes, plan.workload, plan.network ?? null, plan.latency]);
}

export function mustRunAlone({ plan, system }: PlannedRun): boolean {
  return plan.attach !== undefined || system.runsSideBySide !== true;
}

export interface WarmOptions {
  /** Gets a folder for the logs of the cluster, as long as that exists. */
  readonly out: string;
  /** Must outlive every run. */
  readonly clock: Clock;
}

interface Started {
  readonly open: OpenSystem;
  readonly folder: string;
  /** How much of each log earlier runs have got. */
  readonly copiedBytes: Map<string, number>;
  runs: number;
  hasCrashed: boolean;
}

/** Holds at most one cluster, which it starts when a run asks for it. */
export class WarmCluster implements AsyncDisposable {
  /** See `clusterKind`; null while there is no cluster. */
  kind: string | null = null;
  private readonly options: WarmOptions;
  private started: Started | null = null;

  constructor(options: WarmOptions) {
    this.options = options;
  }

  /** The system of the run, on the cluster that is there if that suits it and is well. */
  systemFor(planned: PlannedRun): System {
    const kind = clusterKind(planned);
    const open = async (options: OpenOptions): Promise<OpenSystem> => {
      if (kind !== this.kind || !(await this.isWell(options.signal))) await this[Symbol.asyncDispose]();
      if (kind === null) return await planned.system.open(options);
      if (this.started) options.onCapabilities?.(this.started.open.cluster);
      else [this.started, this.kind] = [await this.start(planned.system, options), kind];
      return shareOf(this.started, options.directory);
    };
    return { ...planned.system, open };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { started } = this;
    [this.started, this.kind] = [null, null];
    if (started === null) return;
    await started.open[Symbol.asyncDispose]();
    removeIfOwn(started.folder);
  }

  private async isWell(signal: AbortSignal): Promise<boolean> {
    const { started } = this;
    if (started === null || started.hasCrashed || started.runs >= mostRuns) return false;
    const limit = { clock: this.options.clock, signal, deadlineMs: deadlines.askMs, what: 'the cluster' };
    const isSettled = async (stop: AbortSignal) => ((await started.open.settled?.(stop)) ?? null) === null;
    return await withDeadline(limit, isSettled).catch(() => false);
  }

  private async start(system: System, options: OpenOptions): Promise<Started> {
    const { out, clock } = this.options;
    const folder = uniqueFolder(join(out, 'cluster-')).path;
    const open = await system.open({ ...options, clock, directory: folder }).catch((error: unknown) => {
      cpSync(folder, options.directory, { recursive: true });
      removeIfOwn(folder);
      throw movedTo(error, { from: folder, to: options.directory });
    });
    const started: Started = { open, folder, copiedBytes: new Map(), runs: 0, hasCrashed: false };
    void open.cluster.crashed.then(() => {
      started.hasCrashed = true;
    });
    return started;
  }
}

/** An error may name the log of a node. */
function movedTo(error: unknown, { from, to }: { readonly from: string; readonly to: string }): unknown {
  if (!(error instanceof OrdealError) || error.place === null) return error;
  return error.with({ place: { ...error.place, file: error.place.file.replace(from, to) } });
}

function shareOf(started: Started, directory: string): OpenSystem {
  const { open } = started;
  const earlier = started.runs++;
  const keys = { firstKey: earlier * keysPerRun, endKey: (earlier + 1) * keysPerRun };
  return {
    ...open,
    ...(earlier > 0 && {
      notes: [...(open.notes ?? []), `the cluster had served ${countOf(earlier, 'other run')} before, with other keys`],
    }),
    connect: async (node, process) => withOwnKeys(await open.connect(node, process), keys),
    ...(open.replica && {
      async replica(node) {
        const copy = await open.replica?.(node);
        return copy ? ownPart(copy, keys) : null;
      },
    }),
    [Symbol.asyncDispose]: () => copyNewLogs(started, directory),
  };
}

async function copyNewLogs({ folder, copiedBytes }: Started, directory: string): Promise<void> {
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const [from, to] = [join(folder, name), join(directory, name)];
    const [found, copied] = [statSync(from), copiedBytes.get(name) ?? 0];
    // A log shrinks when it reaches its size limit.
    const start = found.size < copied ? 0 : copied;
    if (!found.isFile() || found.size <= start) continue;
    copiedBytes.set(name, found.size);
    mkdirSync(dirname(to), { recursive: true });
    await pipeline(createReadStream(from, { start, end: found.size - 1 }), createWriteStream(to));
  }
}
