/** Three nodes on loopback, each with a temporary data directory, that run programs from build.sh. Their logs stay beside the programs. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../unseen/reproduce/server.mjs';

const work = resolve(process.env.WORK ?? '.ordeal/procedures');

export class Cluster {
  nodes = [];

  static async of(release) {
    const cluster = new Cluster();
    for (const name of ['n1', 'n2', 'n3']) {
      cluster.nodes.push(new Node({ name, release, port: await freePort(), peerPort: await freePort() }));
    }
    return cluster;
  }

  async remove() {
    for (const node of this.nodes) {
      await node.stop('SIGKILL');
      rmSync(node.data, { recursive: true });
      writeFileSync(node.logFile, node.log);
    }
  }
}

class Node {
  data = mkdtempSync(join(tmpdir(), 'procedures-'));
  log = '';

  constructor({ name, release, port, peerPort }) {
    Object.assign(this, { name, release, port, peerPort, logFile: join(work, release, `${name}.log`) });
  }

  pathOf(program) {
    return join(work, this.release, 'bin', program);
  }

  start(program, flags) {
    this.child = spawn(this.pathOf(program), flags.map(String), { stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [this.child.stdout, this.child.stderr]) stream.on('data', text => (this.log += text));
    this.closed = once(this.child, 'close');
  }

  async stop(signal = 'SIGTERM') {
    this.child?.kill(signal);
    await this.closed;
  }
}

/** Repeats an attempt until it does not throw. */
export async function eventually(attempt, withinMs = 60_000) {
  for (const end = Date.now() + withinMs; ; await sleep(100)) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}
