/**
 * Reads the line of an operation into a row of ids, with a regular expression for the order of fields that earlier lines had.
 *
 * V8 compiles a regular expression to machine code at once, while `FastLines` is slow for its first 20,000 lines or so. The same rule
 * applies to both: any line may be left to the next reader, but none may be read differently.
 */
import { isAscii } from 'node:buffer';
import { parseJsonObject } from '../../../base/json-object.ts';
import { type ColumnsBuilder, Row } from '../../columns/builder.ts';
import { absent } from '../../columns/columns.ts';
import type { Interner } from '../../json/intern.ts';
import { parseJson } from '../../json/parse.ts';
import type { Lines } from './lines.ts';

const natural = String.raw`0|[1-9]\d{0,14}`;
const plainText = String.raw`"[ !#-[\]-~]*"`;
const onlyPlainText = new RegExp(`^${plainText}$`);
const patterns = {
  index: natural,
  time: natural,
  process: String.raw`0|[1-9]\d{0,8}`,
  type: '"(?:invoke|ok|fail|info)"',
  f: plainText,
  key: `${plainText}|${natural}`,
  // If the match is JSON, it is the whole value.
  value: String.raw`\w+|${plainText}|[^\n]{1,200}?`,
  node: plainText,
  error: plainText,
};
type Name = keyof typeof patterns;
const names = Object.keys(patterns) as readonly Name[];
/** The group of each field; 0 if the line lacks it. */
type Shape = Readonly<Record<Name, number>> & { readonly line: RegExp };

const mostShapes = 8;
/** After this many lines that did not fit, the rest of the file is left to the other readers. */
const mostMisses = 64;
/** From here on `FastLines` is worth its start. This also bounds the text that the caches keep alive. */
const mostBytes = 32 * 1024 * 1024;

export class ShapedLines {
  readonly row = new Row();
  isIndexed = false;
  isTimed = false;
  /** Where the next line begins. */
  at = 0;
  private readonly columns: ColumnsBuilder;
  private readonly shapes: Shape[] = [];
  /** Ids by the JSON of their values. */
  private readonly functions = new Map<string, number>();
  private readonly keys = new Map<string, number>();
  private readonly values = new Map<string, number>();
  private readonly nodes = new Map<string, number>();
  private readonly errors = new Map<string, number>();
  private bytes: Buffer | null = null;
  private text = '';
  private size = 0;
  private misses = 0;

  constructor(columns: ColumnsBuilder) {
    this.columns = columns;
  }

  /** Reads the next line into `row`, but leaves the position of `lines`. */
  read({ bytes, at }: Lines): boolean {
    if (bytes !== this.bytes) this.enter(bytes);
    const { shapes, text } = this;
    if (at >= text.length) return false;
    for (let each = 0; each < shapes.length; each++) {
      const shape = shapes[each]!;
      shape.line.lastIndex = at;
      const found = shape.line.exec(text);
      if (found === null) continue;
      if (this.fill(shape, found)) return true;
      break;
    }
    if (++this.misses >= mostMisses) this.text = '';
    else if (shapes.length < mostShapes) this.learn(text.slice(at, text.indexOf('\n', at)));
    return false;
  }

  private enter(bytes: Buffer): void {
    this.bytes = bytes;
    this.size += bytes.length;
    this.text = this.size <= mostBytes && this.misses < mostMisses && isAscii(bytes) ? bytes.toString('latin1') : '';
  }

  private fill(shape: Shape, found: RegExpExecArray): boolean {
    const { row, columns } = this;
    const type = found[shape.type]!;
    const isCall = type.length === '"invoke"'.length;
    if (isCall && (shape.f === 0 || shape.error > 0)) return false;
    row.type = isCall ? 'invoke' : type.length === '"ok"'.length ? 'ok' : type === '"fail"' ? 'fail' : 'info';
    // What an invocation lacks is null.
    const missing = isCall ? 'null' : null;
    let json = shape.value > 0 ? found[shape.value]! : missing;
    const value = json === null ? absent : (this.values.get(json) ?? added(json, this.values, columns.values));
    if (json !== null && value === absent) return false;
    row.value = row.type === 'info' ? absent : value;
    json = shape.f > 0 ? found[shape.f]! : null;
    row.f = json === null ? absent : (this.functions.get(json) ?? added(json, this.functions, columns.functions));
    json = shape.key > 0 ? found[shape.key]! : missing;
    row.key = json === null ? absent : (this.keys.get(json) ?? added(json, this.keys, columns.keys));
    json = shape.node > 0 ? found[shape.node]! : missing;
    row.node = json === null ? absent : (this.nodes.get(json) ?? added(json, this.nodes, columns.nodes));
    json = shape.error > 0 ? found[shape.error]! : null;
    row.error = json === null ? absent : (this.errors.get(json) ?? added(json, this.errors, columns.errors));
    row.process = +found[shape.process]!;
    if ((this.isIndexed = shape.index > 0)) row.index = +found[shape.index]!;
    if ((this.isTimed = shape.time > 0)) row.time = +found[shape.time]!;
    this.at = shape.line.lastIndex;
    return true;
  }

  private learn(text: string): void {
    const order = Object.keys((text.length < 1_000 && parseJsonObject(text)) || {}) as Name[];
    if (!order.includes('process') || !order.includes('type') || !order.every(name => names.includes(name))) return;
    const line = new RegExp(
      String.raw`\{${order.map(name => `"${name}": ?(${patterns[name]})`).join(', ?')}\}\r?\n`,
      'y',
    );
    if (this.shapes.some(known => known.line.source === line.source)) return;
    const groups = Object.fromEntries(names.map(name => [name, order.indexOf(name) + 1])) as Record<Name, number>;
    this.shapes.push(Object.assign(groups, { line }));
    // The value of a shorter shape could swallow the fields after it.
    this.shapes.sort((one, other) => other.line.source.length - one.line.source.length);
  }
}

/** Returns `absent` for text that is not JSON. */
function added<T>(json: string, ids: Map<string, number>, table: Interner<T>): number {
  try {
    const id = table.id((onlyPlainText.test(json) ? json.slice(1, -1) : parseJson(json)) as T, true);
    if (ids.size === 4_096) ids.clear();
    ids.set(json, id);
    return id;
  } catch {
    return absent;
  }
}
