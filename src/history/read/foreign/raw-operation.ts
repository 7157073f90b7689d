/**
 * An operation as another tool wrote it. Nothing in it has been checked.
 */
import { nearest } from '../../../base/by-name.ts';
import { Malformed } from '../../malformed.ts';

/** The members that we read. All others belong to the other tool. */
const names = ['type', 'process', 'f', 'key', 'value', 'node', 'error', 'index', 'time'] as const;
/** Shorter names resemble each other by chance. */
const longNames = names.filter(({ length }) => length >= 3);
/** Members that our own export adds: see `write/edn.ts`. */
const ownNames = ['ordeal/header', 'ordeal/event', 'ordeal/echo'] as const;

/** A member that is missing in the line is undefined. */
export class RawOperation {
  type: unknown;
  process: unknown;
  f: unknown;
  key: unknown;
  value: unknown;
  node: unknown;
  error: unknown;
  index: unknown;
  time: unknown;
  readonly header: unknown;
  readonly event: unknown;
  readonly echo: unknown;
  /** Whether the value is a keyword. In a `fail` or an `info`, that is the reason and not a value. */
  isKeyword = false;
  /** Whether the value is tagged as a pair of a key and a value. */
  isPair = false;
  /** The number of the line on which the operation begins. */
  readonly line: number;

  /** `members` has each value at the position that `MemberNames.idOf` returns. */
  constructor(line: number, members: readonly unknown[]) {
    this.line = line;
    this.type = members[0];
    this.process = members[1];
    this.f = members[2];
    this.key = members[3];
    this.value = members[4];
    this.node = members[5];
    this.error = members[6];
    this.index = members[7];
    this.time = members[8];
    this.header = members[9];
    this.event = members[10];
    this.echo = members[11];
  }
}

/** Finds members by name. A name that nearly equals one of ours is refused, because it is probably mistyped. */
export class MemberNames {
  private readonly ids = new Map<string, number>([...names, ...ownNames].map((name, id) => [name, id]));

  /** Returns the position of a member, or -1 when the member belongs to the other tool. Throws `Malformed`. */
  idOf(name: string): number {
    return this.ids.get(name) ?? this.stranger(name);
  }

  private stranger(name: string): number {
    const near = name.length < 3 ? null : nearest(name, longNames);
    if (near !== null) {
      const message = `the member ${JSON.stringify(name)} is unknown`;
      throw new Malformed(message, { key: name, hint: `did you mean ${JSON.stringify(near)}?` });
    }
    if (this.ids.size < 1000) this.ids.set(name, -1);
    return -1;
  }
}
