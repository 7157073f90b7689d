/** A Go struct as JSON, in which a missing field has its zero value. Its methods throw `Malformed`. */
import { isJsonObject, type JsonObject } from '../../../base/json-object.ts';
import { Malformed } from '../../malformed.ts';

export class Struct {
  private readonly fields: JsonObject;
  private readonly path: string;
  private readonly taken: string[] = [];
  private readonly children: Struct[] = [];

  constructor(value: unknown, path = '') {
    const fields = value ?? {};
    if (!isJsonObject(fields)) throw new Malformed(`"${path.slice(0, -1)}" must be an object`);
    this.fields = fields;
    this.path = path;
  }

  has(name: string): boolean {
    return this.raw(name) !== null;
  }

  raw(name: string): unknown {
    this.taken.push(name);
    return this.fields[name] ?? null;
  }

  string(name: string): string {
    return this.typed(name, '');
  }

  number(name: string): number {
    return this.typed(name, 0);
  }

  boolean(name: string): boolean {
    return this.typed(name, false);
  }

  /** A 64-bit integer, which is a string if it is long. */
  digits(name: string): string {
    return typeof this.fields[name] === 'string' ? this.string(name) : String(this.number(name));
  }

  struct(name: string): Struct {
    return this.child(name, this.raw(name));
  }

  list(name: string): readonly Struct[] {
    const items = this.raw(name) ?? [];
    if (!Array.isArray(items)) throw new Malformed(`"${this.path}${name}" must be a list`);
    return items.map(item => this.child(name, item));
  }

  /** Adds the paths of the fields that are set but were never asked for. */
  collectUnread(paths: Set<string>): void {
    for (const name in this.fields)
      if (!this.taken.includes(name) && !isZero(this.fields[name])) paths.add(this.path + name);
    for (const child of this.children) child.collectUnread(paths);
  }

  private child(name: string, value: unknown): Struct {
    const child = new Struct(value, `${this.path}${name}.`);
    this.children.push(child);
    return child;
  }

  private typed<T>(name: string, zero: T): T {
    const value = this.raw(name) ?? zero;
    if (typeof value !== typeof zero) throw new Malformed(`"${this.path}${name}" must be a ${typeof zero}`);
    return value as T;
  }
}

function isZero(value: unknown): boolean {
  return !value || (typeof value === 'object' && Object.values(value).every(isZero));
}
