/**
 * The session guarantees, and causal consistency, which is all of them together.
 *
 * They differ in which writes an operation must *know*. Everybody agrees on what older means: the writes of a key have one order, in which a
 * write comes after all that it knows there, and after what its process had read or written there. A guarantee is kept if some such order
 * never lets a read return something older than what it must know.
 *
 * | an operation knows | read-your-writes | monotonic-reads | monotonic-writes | writes-follow-reads | causal |
 * | --- | --- | --- | --- | --- | --- |
 * | what its process had written | yes | | | | yes |
 * | what its process had read | | yes | yes | yes | yes |
 * | what the process of a known write had written before it | | | yes | | yes |
 * | what the process of a known write had read before it | | | | yes | yes |
 *
 * Research defines each guarantee without the order in which a process wrote one key. Then a client could write 1 and 2, read 1, and would
 * have read its writes, as 1 may have been the later one. Nobody who asks for the guarantee means that.
 */

export interface Rule {
  /** One line for a list. */
  readonly summary: string;
  readonly ownWrites: boolean;
  readonly ownReads: boolean;
  /** Of the process of a write that is known: whether its earlier writes, or its earlier reads, are known as well. */
  readonly writesBefore: boolean;
  readonly readsBefore: boolean;
}

/** The strongest first. */
export const rules = {
  causal: {
    summary:
      'a process that sees a write also sees everything its writer had seen or written; also applies to transactions',
    ...{ ownWrites: true, ownReads: true, writesBefore: true, readsBefore: true },
  },
  'writes-follow-reads': {
    summary: 'a process that sees a write also sees, from then on, what its writer had read before it',
    ...{ ownWrites: false, ownReads: true, writesBefore: false, readsBefore: true },
  },
  'monotonic-writes': {
    summary: 'a process that sees a write also sees, from then on, the earlier writes of the same writer',
    ...{ ownWrites: false, ownReads: true, writesBefore: true, readsBefore: false },
  },
  'monotonic-reads': {
    summary: 'a process never reads a value older than one it has already read',
    ...{ ownWrites: false, ownReads: true, writesBefore: false, readsBefore: false },
  },
  'read-your-writes': {
    summary: 'a process never reads a value older than its own last write',
    ...{ ownWrites: true, ownReads: false, writesBefore: false, readsBefore: false },
  },
} as const satisfies Readonly<Record<string, Rule>>;

export type Guarantee = keyof typeof rules;

export function isGuarantee(name: string): name is Guarantee {
  return Object.hasOwn(rules, name);
}

/** Whether whatever keeps to the rule keeps to the other one as well. */
export function includesRule(rule: Rule, other: Rule): boolean {
  const parts = ['ownWrites', 'ownReads', 'writesBefore', 'readsBefore'] as const;
  return parts.every(part => rule[part] || !other[part]);
}
