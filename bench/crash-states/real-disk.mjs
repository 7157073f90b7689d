/**
 * A file system on a loop device of its own, on which recorded calls are made again. A power loss copies the device as it is, and
 * mounts the copy: what was only in the page cache is gone, and the journal is replayed.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The command that makes each. It has the defaults of its makers, except that nothing is initialised in the background. */
export const fileSystems = {
  ext4: ['mkfs.ext4', '-q', '-b4096', '-Elazy_itable_init=0,lazy_journal_init=0'],
  xfs: ['mkfs.xfs', '-q'],
  btrfs: ['mkfs.btrfs', '-q'],
};

/** Starts this program again in a mount namespace of its own, where no mount outlives it. */
export function useOwnMounts() {
  if (process.env.ORDEAL_OWN_MOUNTS !== undefined) return;
  const env = { ...process.env, ORDEAL_OWN_MOUNTS: '1' };
  process.exit(spawnSync('unshare', ['--mount', ...process.argv], { stdio: 'inherit', env }).status ?? 1);
}

function run(program, ...words) {
  execFileSync(program, words, { stdio: ['ignore', 'ignore', 'pipe'] });
}

export class RealDisk {
  #folder = fs.mkdtempSync(join(tmpdir(), 'ordeal-power-loss-'));
  #mount = join(this.#folder, 'mount');
  #data = join(this.#mount, 'data');
  #isMounted = false;
  /** By the id of the file. A store may go on using a file that it has deleted. */
  #descriptors = new Map();

  constructor(name, sizeMiB = name === 'ext4' ? 16 : 512) {
    const [program, ...flags] = fileSystems[name];
    fs.mkdirSync(this.#mount);
    fs.writeFileSync(this.#image('empty'), '');
    fs.truncateSync(this.#image('empty'), sizeMiB * 1024 ** 2);
    run(program, ...flags, this.#image('empty'));
  }

  get data() {
    return this.#data;
  }

  /** Starts again with an empty data folder. */
  reset() {
    this.#unmount();
    run('cp', '--sparse=always', this.#image('empty'), this.#image('live'));
    this.#mountImage('live');
    fs.mkdirSync(this.#data);
    this.#descriptors.set(0, fs.openSync(this.#data, 'r'));
    this.syncEverything();
  }

  /** `source` is a present path of the file, which a link needs. */
  make(call, { kind, target }, source) {
    const path = this.#path(call.path);
    const descriptor = this.#descriptors.get(call.file);
    if (call.type === 'create') this.#create(call, { kind, target });
    else if (call.type === 'link') fs.linkSync(this.#path(source), path);
    else if (call.type === 'remove') (kind === 'folder' ? fs.rmdirSync : fs.unlinkSync)(path);
    else if (call.type === 'rename') fs.renameSync(path, this.#path(call.to.path));
    else if (call.type === 'resize') fs.ftruncateSync(descriptor, call.size);
    else if (call.type === 'write')
      fs.writeSync(descriptor, call.bytes ?? Buffer.alloc(call.length), 0, call.length, call.offset);
    else if (call.type === 'punch') run('fallocate', '-p', '-o', `${call.offset}`, '-l', `${call.length}`, path);
    else if (call.scope === 'everything') this.syncEverything();
    else (call.scope === 'data' ? fs.fdatasyncSync : fs.fsyncSync)(descriptor);
  }

  /** What the kernel does by itself every few seconds. */
  syncEverything() {
    run('sync', '--file-system', this.#mount);
  }

  /** Another program syncs a file of its own. */
  syncAnotherFile() {
    const descriptor = fs.openSync(join(this.#mount, 'other'), 'a');
    fs.writeSync(descriptor, 'x');
    fs.fsyncSync(descriptor);
    fs.closeSync(descriptor);
  }

  /** Returns the bytes of each file by its path, and null for anything else. */
  losePower() {
    // The kernel may still be writing. The copy is that of one moment once it equals the device.
    run(
      'sh',
      '-ec',
      'until cmp -s "$0" "$1"; do cp --sparse=always "$0" "$1"; done',
      this.#image('live'),
      this.#image('after'),
    );
    this.#unmount();
    this.#mountImage('after');
    const bytesOf = path => (fs.lstatSync(path).isFile() ? fs.readFileSync(path) : null);
    return new Map(fs.readdirSync(this.#data, { recursive: true }).map(path => [path, bytesOf(this.#path(path))]));
  }

  close() {
    this.#unmount();
    fs.rmSync(this.#folder, { recursive: true });
  }

  #create(call, { kind, target }) {
    const path = this.#path(call.path);
    if (kind === 'folder') fs.mkdirSync(path);
    if (kind === 'symbolic-link') fs.symlinkSync(target, path);
    else this.#descriptors.set(call.file, fs.openSync(path, kind === 'folder' ? 'r' : 'wx'));
  }

  #path(inside) {
    return join(this.#data, inside);
  }

  #image(name) {
    return join(this.#folder, `${name}.img`);
  }

  #mountImage(name) {
    run('mount', '-o', 'loop', this.#image(name), this.#mount);
    this.#isMounted = true;
  }

  #unmount() {
    for (const descriptor of this.#descriptors.values()) fs.closeSync(descriptor);
    this.#descriptors.clear();
    if (this.#isMounted) run('umount', this.#mount);
    this.#isMounted = false;
  }
}
