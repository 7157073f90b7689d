/** Runs a program from build.sh on loopback, with a temporary data directory. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export async function freePort() {
  const listener = createServer().listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const { port } = listener.address();
  await once(listener.close(), 'close');
  return port;
}

export class Server {
  data = mkdtempSync(join(tmpdir(), 'unseen-'));

  constructor(release, port) {
    this.programs = resolve(process.env.WORK ?? '.ordeal/unseen', release, 'bin');
    this.port = port;
    this.url = `http://127.0.0.1:${port}`;
  }

  /** Returns false if the program exits before it listens. `fileSize` is a limit in bytes, which stands for a full disk. */
  async tryStart({ program = 'server', flags = [this.data, `127.0.0.1:${this.port}`], fileSize = 'unlimited' } = {}) {
    const command = [`--fsize=${fileSize}:`, join(this.programs, program), ...flags];
    this.child = spawn('prlimit', command, { stdio: ['ignore', 'ignore', 'pipe'] });
    this.log = '';
    this.child.stderr.on('data', text => (this.log += text));
    this.closed = once(this.child, 'close');
    while (!(await Promise.race([this.closed, sleep(100, false)]))) {
      const socket = connect(this.port, '127.0.0.1');
      const isListening = await once(socket, 'connect').catch(() => false);
      socket.destroy();
      if (isListening) return true;
    }
    return false;
  }

  async start(options) {
    if (!(await this.tryStart(options))) throw new Error(`the server did not start:\n${this.log}`);
  }

  async stop(signal = 'SIGTERM') {
    this.child?.kill(signal);
    await this.closed;
  }

  async remove() {
    await this.stop('SIGKILL');
    rmSync(this.data, { recursive: true });
  }

  async request(method, path, body) {
    const response = await fetch(this.url + path, { method, ...(body !== undefined && { body }) });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text.trim()}`);
    return text;
  }

  get(key) {
    return this.request('GET', `/kv?key=${key}`);
  }

  put(key, value) {
    return this.request('PUT', `/kv?key=${key}`, value);
  }
}
