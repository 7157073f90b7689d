/**
 * Reads the line of an operation from bytes into a row of ids. A value that occurred before is recognised by its bytes,
 * so no string and no object is created for it.
 *
 * This is an optimisation for nearly all lines: those with the members of an operation, in any order, each at most
 * once, with at most one space between them. All other lines are left to the slow reader (`Lines.object` and its
 * callers), which knows every rule and every error message. So this reader may reject any line, but it must never
 * accept a line that the slow reader would refuse or read differently.
 *
 * How it can mislead: values of a line that is rejected at its end may already be in the tables.
 */
import { type ColumnsBuilder, Row } from '../../columns/builder.ts';
import { absent } from '../../columns/columns.ts';
import type { Interner } from '../../json/intern.ts';
import { parseJson } from '../../json/parse.ts';
import { maximumProcess } from '../../record/members.ts';
import type { Lines } from './lines.ts';
import { Spellings, unknown } from './spellings.ts';

const [newline, carriageReturn, blank, quote, comma, zero, nine] = [10, 13, 32, 34, 44, 48, 57];
const [openList, backslash, closeList, openMap, closeMap] = [91, 92, 93, 123, 125];
/** After this many bytes without a string or a nested value, a list is assumed to end at the next bracket. */
const longList = 64;
const prime = 0x0100_0193;

/** A text of 4 to 12 bytes, as three numbers of four bytes each that may overlap. */
interface Literal {
  readonly first: number;
  readonly second: number;
  readonly last: number;
  readonly length: number;
}

function literal(text: string): Literal {
  const bytes = Buffer.from(text);
  const { length } = bytes;
  const [first, second, last] = [0, Math.min(4, length - 4), length - 4].map(at => bytes.readInt32LE(at));
  return { first, second, last, length } as Literal;
}

/** The parts of a line that our recorder writes before each value, in this order. */
const recorded = {
  index: literal('{"index":'),
  time: literal(',"time":'),
  process: literal(',"process":'),
  type: literal(',"type":'),
  invoke: literal('"invoke"'),
  f: literal(',"f":'),
  key: literal(',"key":'),
  value: literal(',"value":'),
  node: literal(',"node":'),
  error: literal(',"error":'),
};
const types = { ok: literal('"ok"'), fail: literal('"fail"'), info: literal('"info"') };
const names = ['index', 'time', 'process', 'type', 'f', 'key', 'value', 'node', 'error'] as const;
const member = { index: 0, time: 1, process: 2, type: 3, f: 4, key: 5, value: 6, node: 7, error: 8 } as const;
const literals = names.map(name => literal(`"${name}":`));
/** Members by the first letter of their names. `time` and `type` have the same, and differ in the third letter. */
const byLetter = new Int8Array(256).fill(-1);
for (const [id, name] of names.entries()) byLetter[name.charCodeAt(0)] = id;
const letterM = 109;
/** No literal is longer than this, so comparing one never reads beyond the block while another line follows. */
const slack = 16;

export class FastLines {
  /** The line that `read` has read. */
  readonly row = new Row();
  isIndexed = false;
  isTimed = false;
  /** Where the line after it begins. */
  at = 0;
  private readonly columns: ColumnsBuilder;
  private readonly spelled = {
    functions: new Spellings(),
    keys: new Spellings(),
    values: new Spellings(),
    nodes: new Spellings(),
    errors: new Spellings(),
  };
  private bytes: Buffer = Buffer.alloc(0);
  private view: DataView = new DataView(new ArrayBuffer(0));
  private end = 0;

  constructor(columns: ColumnsBuilder) {
    this.columns = columns;
  }

  /**
   * Reads the next line into `row`, but leaves the position of `lines`. Returns false when the slow reader must read
   * it.
   */
  read({ bytes, at }: Lines): boolean {
    if (bytes !== this.bytes) {
      this.bytes = bytes;
      this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
      this.end = bytes.lastIndexOf(newline, bytes.length - slack);
    }
    if (at >= this.end) return false;
    this.at = at;
    if (this.recordedLine()) return true;
    this.at = at;
    return this.anyLine();
  }

  /** Reads a line that has the exact form of our recorder, which is the fastest. */
  private recordedLine(): boolean {
    const { row } = this;
    if (!this.pass(recorded.index) || (row.index = this.whole()) < 0) return false;
    if (!this.pass(recorded.time) || (row.time = this.whole()) < 0) return false;
    if (!this.pass(recorded.process) || (row.process = this.whole()) < 0) return false;
    if (!this.pass(recorded.type) || row.process > maximumProcess) return false;
    this.isIndexed = true;
    this.isTimed = true;
    return this.pass(recorded.invoke) ? this.recordedInvocation() : this.recordedCompletion();
  }

  private recordedInvocation(): boolean {
    const { row, columns, spelled } = this;
    if (!this.pass(recorded.f)) return false;
    row.type = 'invoke';
    row.key = row.value = row.node = absent;
    if ((row.f = this.text(columns.functions, spelled.functions)) === absent) return false;
    if (this.pass(recorded.key) && (row.key = this.single(columns.keys, spelled.keys)) === absent) return false;
    if (this.pass(recorded.value) && (row.value = this.value(columns.values, spelled.values)) === absent) return false;
    if (this.pass(recorded.node) && (row.node = this.text(columns.nodes, spelled.nodes)) === absent) return false;
    return this.isEnd() && this.complement();
  }

  private recordedCompletion(): boolean {
    const { row, columns, spelled } = this;
    if (!this.type()) return false;
    row.f = row.key = row.node = row.value = row.error = absent;
    if (this.pass(recorded.value) && (row.value = this.value(columns.values, spelled.values)) === absent) return false;
    if (this.pass(recorded.error) && (row.error = this.text(columns.errors, spelled.errors)) === absent) return false;
    return this.isEnd() && this.complement();
  }

  /** Reads a line whose members are in any order. */
  private anyLine(): boolean {
    const { row, bytes } = this;
    row.f = row.key = row.value = row.node = row.error = absent;
    let seen = 0;
    for (let next = bytes[this.at++]; next === (seen === 0 ? openMap : comma); next = bytes[this.at++]) {
      if (bytes[this.at] === blank) this.at++;
      let id = byLetter[bytes[this.at + 1] as number] as number;
      if (id === member.type && bytes[this.at + 3] === letterM) id = member.time;
      if (id < 0 || (seen & (1 << id)) !== 0 || !this.pass(literals[id] as Literal)) return false;
      seen |= 1 << id;
      if (bytes[this.at] === blank) this.at++;
      if (!this.member(id)) return false;
    }
    this.at--;
    this.isIndexed = (seen & (1 << member.index)) !== 0;
    this.isTimed = (seen & (1 << member.time)) !== 0;
    const needed = (1 << member.process) | (1 << member.type) | (row.type === 'invoke' ? 1 << member.f : 0);
    if ((seen & needed) !== needed || !this.isEnd()) return false;
    return (row.type !== 'invoke' || row.error === absent) && this.complement();
  }

  private isEnd(): boolean {
    const { bytes, at } = this;
    const last = bytes[at + 1] === carriageReturn ? at + 2 : at + 1;
    this.at = last + 1;
    return bytes[at] === closeMap && bytes[last] === newline;
  }

  /** Sets the missing members of an invocation to null, and drops the value of an `info`, which is not a result. */
  private complement(): true {
    const { row, columns } = this;
    if (row.type === 'info') row.value = absent;
    if (row.type !== 'invoke') return true;
    if (row.key === absent) row.key = columns.keys.id(null, true);
    if (row.value === absent) row.value = columns.values.id(null, true);
    if (row.node === absent) row.node = columns.nodes.id(null, true);
    return true;
  }

  private member(id: number): boolean {
    const { row, columns, spelled } = this;
    switch (id) {
      case member.index:
        return (row.index = this.whole()) >= 0;
      case member.time:
        return (row.time = this.whole()) >= 0;
      case member.process:
        return (row.process = this.whole()) >= 0 && row.process <= maximumProcess;
      case member.type:
        return this.type();
      case member.f:
        return (row.f = this.text(columns.functions, spelled.functions)) !== absent;
      case member.key:
        return (row.key = this.single(columns.keys, spelled.keys)) !== absent;
      case member.value:
        return (row.value = this.value(columns.values, spelled.values)) !== absent;
      case member.node:
        return (row.node = this.text(columns.nodes, spelled.nodes)) !== absent;
      default:
        return (row.error = this.text(columns.errors, spelled.errors)) !== absent;
    }
  }

  private type(): boolean {
    const { row } = this;
    if (this.pass(types.ok)) row.type = 'ok';
    else if (this.pass(recorded.invoke)) row.type = 'invoke';
    else if (this.pass(types.fail)) row.type = 'fail';
    else if (this.pass(types.info)) row.type = 'info';
    else return false;
    return true;
  }

  private pass({ first, second, last, length }: Literal): boolean {
    const { view, at } = this;
    const end = at + length - 4;
    if (view.getInt32(at, true) !== first || view.getInt32(end, true) !== last) return false;
    if (length > 8 && view.getInt32(at + 4, true) !== second) return false;
    this.at = at + length;
    return true;
  }

  /** Reads a whole number from 0. Returns -1 when there is none. */
  private whole(): number {
    const { bytes, view, at: begin } = this;
    let at = begin;
    let number = 0;
    while (at - begin < 12) {
      const four = view.getInt32(at, true);
      // Digits are the bytes 0x30 to 0x39: their first half is 3, even after 6 is added.
      if ((four & 0xf0f0_f0f0) !== 0x3030_3030 || ((four + 0x0606_0606) & 0xf0f0_f0f0) !== 0x3030_3030) break;
      const digits = four & 0x0f0f_0f0f;
      const pairs = (digits * 10 + (digits >>> 8)) & 0x00ff_00ff;
      number = number * 10_000 + (pairs & 0xff) * 100 + (pairs >>> 16);
      at += 4;
    }
    let next = bytes[at] as number;
    for (; next >= zero && next <= nine; next = bytes[++at] as number) number = number * 10 + (next - zero);
    const digits = at - begin;
    if (digits === 0 || digits > 15 || (digits > 1 && bytes[begin] === zero)) return -1;
    if (next !== comma && next !== closeMap) return -1;
    this.at = at;
    return number;
  }

  /** Reads a value and returns its id, or `absent` when it cannot be read. */
  private value<T>(table: Interner<T>, spellings: Spellings): number {
    const { bytes, at } = this;
    const first = bytes[at] as number;
    if (first === quote) return this.text(table, spellings);
    if (first >= zero && first <= nine) {
      const number = this.whole();
      if (number >= 0) return table.id(number as T, true);
    }
    const end = first === openList || first === openMap ? this.endOfNested(at) : this.endOfWord(at);
    return end < 0 ? absent : this.idOf(table, spellings, this.hash(at, end), end);
  }

  /** Reads a string without escapes or control characters, which needs no parsing. */
  private text<T>(table: Interner<T>, spellings: Spellings): number {
    const { bytes, at } = this;
    if (bytes[at] !== quote) return absent;
    let hash = 0;
    let end = at + 1;
    for (let next = bytes[end] as number; next !== quote; next = bytes[++end] as number) {
      if (next < blank || next === backslash) return absent;
      hash = Math.imul(hash ^ next, prime);
    }
    return this.idOf(table, spellings, hash, end + 1);
  }

  /** Reads a string or a number. */
  private single<T>(table: Interner<T>, spellings: Spellings): number {
    const first = this.bytes[this.at] as number;
    return first === quote || (first >= zero && first <= nine) ? this.value(table, spellings) : absent;
  }

  /** Returns the id of the value that is written from here to `end`, and moves there. */
  private idOf<T>(table: Interner<T>, spellings: Spellings, hash: number, end: number): number {
    const { bytes, at } = this;
    let id = spellings.find(hash, bytes, at, end);
    if (id === unknown) {
      try {
        const isText = bytes[at] === quote;
        const value = isText ? bytes.toString('utf8', at + 1, end - 1) : parseJson(bytes.toString('utf8', at, end));
        id = table.id(value as T, true);
      } catch {
        return absent;
      }
      spellings.add(hash, bytes, at, end, id);
    }
    this.at = end;
    return id;
  }

  private endOfNested(begin: number): number {
    const { bytes } = this;
    let depth = 1;
    let isFlat = bytes[begin] === openList;
    for (let at = begin + 1; ; at++) {
      const next = bytes[at] as number;
      if (next === closeList || next === closeMap) {
        if (--depth === 0) return at + 1;
      } else if (next === newline) return -1;
      else if (next === openList || next === openMap) {
        depth++;
        isFlat = false;
      } else if (next === quote) {
        at = this.endOfText(at);
        if (at < 0) return -1;
        isFlat = false;
      } else if (isFlat && at - begin === longList) return bytes.indexOf(closeList, at) + 1;
    }
  }

  /** Returns the offset of the closing quote, or -1. */
  private endOfText(begin: number): number {
    const { bytes } = this;
    for (let at = begin + 1; at < bytes.length && bytes[at] !== newline; at++) {
      if (bytes[at] === quote) return at;
      if (bytes[at] === backslash) at++;
    }
    return -1;
  }

  private endOfWord(begin: number): number {
    const { bytes } = this;
    let at = begin;
    while (bytes[at] !== comma && bytes[at] !== closeMap && bytes[at] !== newline) at++;
    return at;
  }

  private hash(begin: number, end: number): number {
    const { view, bytes } = this;
    let hash = end - begin;
    let at = begin;
    for (; at + 4 <= end; at += 4) hash = Math.imul((hash << 5) ^ (hash >>> 27) ^ view.getInt32(at, true), 0x85eb_ca6b);
    for (; at < end; at++) hash = Math.imul(hash ^ (bytes[at] as number), prime);
    return hash;
  }
}
