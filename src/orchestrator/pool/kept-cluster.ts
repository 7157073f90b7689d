/**
 * The cluster of one recording, which serves all its states. Each run replaces the data of every node, so unlike a warm cluster it
 * is also kept after a failure, unless a node has crashed.
 */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { removeIfOwn, uniqueFolder } from '../../base/own-folder.ts';
import { type ClusterLogs, copyNewLogs } from '../../system/lease/logs.ts';
import type { OpenOptions, OpenSystem, System } from '../../system/system.ts';

interface Started extends ClusterLogs {
  readonly open: OpenSystem;
  hasCrashed: boolean;
}

export class KeptCluster implements AsyncDisposable {
  private readonly out: string;
  private started: Started | null = null;

  /** `out` gets a folder for the logs of the cluster, as long as that exists. */
  constructor(out: string) {
    this.out = out;
  }

  /** To be run in place of the given system. */
  serving(system: System): System {
    return { ...system, open: options => this.open(system, options) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { started } = this;
    this.started = null;
    await started?.open[Symbol.asyncDispose]();
    if (started) removeIfOwn(started.folder);
  }

  private async open(system: System, options: OpenOptions): Promise<OpenSystem> {
    // A run that asks for no subnet records, which takes nodes that have never run.
    if (this.started?.hasCrashed || options.subnet === undefined) await this[Symbol.asyncDispose]();
    const started = (this.started ??= await this.start(system, options));
    const since = new Map(started.copiedBytes);
    return { ...started.open, [Symbol.asyncDispose]: () => copyNewLogs(started, since, options.directory) };
  }

  private async start(system: System, options: OpenOptions): Promise<Started> {
    const folder = uniqueFolder(join(this.out, 'cluster-')).path;
    const open = await system.open({ ...options, directory: folder }).catch((error: unknown) => {
      cpSync(folder, options.directory, { recursive: true });
      removeIfOwn(folder);
      throw error;
    });
    const started: Started = { open, folder, copiedBytes: new Map(), hasCrashed: false };
    void open.cluster.crashed.then(() => (started.hasCrashed = true));
    return started;
  }
}
