/**
 * What real time says while an order is built from its beginning: a transaction is next only if all that had returned before its call are
 * done.
 */
import { buckets } from '../../../base/buckets.ts';
import { open, type Transactions } from '../columns.ts';
import type { Deadlines } from './deadlines.ts';
import type { Versions } from './versions.ts';

export class RealTime {
  private readonly call: Int32Array;
  private readonly returned: Int32Array;
  private readonly versions: Versions;
  private readonly deadlines: Deadlines;
  /** By transaction: 1 if nobody waits for it any more. */
  private readonly passed: Uint8Array;
  private readonly excused: Uint8Array;
  /** The place in `byReturn` before which all have passed. */
  private oldest = -1;
  /** The event at which the first transaction returned that is not done. */
  horizon = 0;
  /** The versions of key `k`, in the order in which their writers returned: `ofKey[i]` for `i` from `firstOfKey[k]` to `firstOfKey[k + 1]`. */
  private readonly firstOfKey: Int32Array;
  private readonly ofKey: Int32Array;
  /** By version: its place in `ofKey`, or -1. */
  private readonly place: Int32Array;
  /** By key: the place in `ofKey` before which all writers have passed. */
  private readonly openFrom: Int32Array;

  constructor({ count, call, return: returned, keys }: Transactions, versions: Versions, deadlines: Deadlines) {
    this.call = call;
    this.returned = returned;
    this.versions = versions;
    this.deadlines = deadlines;
    this.passed = new Uint8Array(count);
    this.excused = new Uint8Array(count);
    this.findOldest(0);
    const { key, firstWritten } = versions;
    const written = new Int32Array(versions.count);
    let size = 0;
    for (const t of deadlines.byReturn)
      for (let v = firstWritten[t]!; v < firstWritten[t + 1]!; v++) written[size++] = v;
    const { first, items } = buckets(key, keys.length, written.subarray(0, size));
    this.firstOfKey = first;
    this.ofKey = items;
    this.openFrom = first.slice(0, keys.length);
    this.place = new Int32Array(versions.count).fill(-1);
    for (let place = 0; place < size; place++) this.place[items[place]!] = place;
  }

  mayBegin(t: number): boolean {
    return this.call[t]! <= this.horizon;
  }

  /**
   * Whether something that `t` writes would be gone when its last reader is called, because somebody else must have replaced it by then.
   */
  isTooEarly(t: number): boolean {
    const { firstWritten, key, writer } = this.versions;
    const { firstOfKey, ofKey, openFrom, passed } = this;
    for (let version = firstWritten[t]!; version < firstWritten[t + 1]!; version++) {
      const until = this.deadlines.lastReaderCall[version]!;
      if (until < 0) continue;
      const end = firstOfKey[key[version]! + 1]!;
      let at = openFrom[key[version]!]!;
      while (at < end && passed[writer[ofKey[at]!]!] === 1) at++;
      openFrom[key[version]!] = at;
      for (; at < end && this.returned[writer[ofKey[at]!]!]! < until; at++) {
        const other = writer[ofKey[at]!]!;
        if (other !== t && passed[other] === 0) return true;
      }
    }
    return false;
  }

  /** `t` is done. */
  pass(t: number): void {
    this.passed[t] = 1;
    if (this.deadlines.rank[t] === this.oldest) this.findOldest(this.oldest + 1);
  }

  /** `t` is not done any more. */
  reopen(t: number): void {
    if (this.excused[t] === 1) return;
    this.passed[t] = 0;
    if (this.deadlines.rank[t]! < this.oldest) this.findOldest(this.deadlines.rank[t]!);
    const { firstWritten, key } = this.versions;
    for (let version = firstWritten[t]!; version < firstWritten[t + 1]!; version++) {
      const place = this.place[version]!;
      if (place !== -1) this.openFrom[key[version]!] = Math.min(this.openFrom[key[version]!]!, place);
    }
  }

  /** From now on, nobody waits for the first transaction that is not done. Returns false if all are. */
  excuseOldest(): boolean {
    if (this.horizon === open) return false;
    const t = this.deadlines.byReturn[this.oldest]!;
    this.excused[t] = 1;
    this.pass(t);
    return true;
  }

  private findOldest(from: number): void {
    const { byReturn } = this.deadlines;
    let oldest = from;
    while (oldest < byReturn.length && this.passed[byReturn[oldest]!] === 1) oldest++;
    this.oldest = oldest;
    this.horizon = oldest < byReturn.length ? this.returned[byReturn[oldest]!]! : open;
  }
}
