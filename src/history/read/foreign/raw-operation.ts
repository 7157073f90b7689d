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
const ownNames = ['ordeal/header', 'ordeal/event', 'ordeal/echo', 'errorCode'] as const;

export type RawOperation = ReturnType<typeof rawOperation>;

/** `members` has each value at the position that `MemberNames.idOf` returns. One that is missing in the line is undefined. */
export function rawOperation(line: number, members: readonly unknown[]) {
  return {
    type: members[0],
    process: members[1],
    f: members[2],
    key: members[3],
    value: members[4],
    node: members[5],
    error: members[6],
    index: members[7],
    time: members[8],
    header: members[9],
    event: members[10],
    echo: members[11],
    errorCode: members[12],
    /** Whether the value is a keyword. In a `fail` or an `info`, that is the reason and not a value. */
    isKeyword: false,
    /** Whether the value is tagged as a pair of a key and a value. */
    isPair: false,
    /** The number of the line on which the operation begins. */
    line,
  };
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
      const message = `unknown field ${JSON.stringify(name)}`;
      throw new Malformed(message, { key: name, hint: `did you mean ${JSON.stringify(near)}?` });
    }
    if (this.ids.size < 1000) this.ids.set(name, -1);
    return -1;
  }
}
