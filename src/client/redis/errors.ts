/**
 * The error replies of Redis, and which are definite: the command has not happened and never will.
 *
 * Redis checks a command before it executes it, and executes all of it or nothing. So nearly every error is definite.
 * An error that is not in the table promises nothing, because a new version may return it after the command took
 * effect.
 *
 * How it can mislead: the table is valid for a single command, and for a script whose last step is its only write. An
 * error in reply to `WAIT` says nothing about the write before it, which has happened.
 *
 * Sources: src/server.c, src/cluster.c and src/sentinel.c of Redis 7.0. Errors marked "(known)" are taken from there;
 * all others were reproduced.
 */
import { isDefiniteIn, type KnownError } from '../client.ts';

/** By the first word of the reply. */
export const redisErrors: readonly KnownError<string>[] = [
  { code: 'ERR', meaning: 'anything else; from Infinispan also a write that timed out half done', definite: false },
  { code: 'READONLY', meaning: 'this node is a replica', definite: true },
  { code: 'LOADING', meaning: 'the node is loading its data from disk', definite: true },
  {
    code: 'MASTERDOWN',
    meaning: 'the replica has lost its primary and is configured not to return old data',
    definite: true,
  },
  { code: 'NOREPLICAS', meaning: 'fewer replicas are connected than min-replicas-to-write requires', definite: true },
  { code: 'MISCONF', meaning: 'the data cannot be saved, so writes are refused', definite: true },
  { code: 'OOM', meaning: 'the memory limit is reached', definite: true },
  { code: 'BUSY', meaning: 'a script keeps the node busy', definite: true },
  { code: 'WRONGTYPE', meaning: 'the key holds another type', definite: true },
  { code: 'EXECABORT', meaning: 'the transaction was aborted before it started', definite: true },
  { code: 'CLUSTERDOWN', meaning: 'the cluster does not serve this slot', definite: true },
  { code: 'MOVED', meaning: 'another node serves this slot', definite: true },
  { code: 'ASK', meaning: 'the slot is moving to another node (known)', definite: true },
  { code: 'TRYAGAIN', meaning: 'the keys are moving to another node (known)', definite: true },
  { code: 'CROSSSLOT', meaning: 'the keys are in different slots (known)', definite: true },
  { code: 'NOSCRIPT', meaning: 'the script is not loaded (known)', definite: true },
  { code: 'NOAUTH', meaning: 'a password is required (known)', definite: true },
  { code: 'WRONGPASS', meaning: 'the password is wrong (known)', definite: true },
  { code: 'NOPERM', meaning: 'the user may not do this (known)', definite: true },
  { code: 'DENIED', meaning: 'protected mode refuses other machines (known)', definite: true },
  { code: 'UNBLOCKED', meaning: 'the node became a replica while the command was blocked (known)', definite: false },
  { code: 'IOERR', meaning: 'the other side of a migration did not answer (known)', definite: false },
];

/** The texts of `ERR` that are definite all the same. */
const neverBegun = /^ERR (unknown command|max number of clients)/;

/** Whether this reply proves that nothing happened. One that is not in the table proves nothing, whatever its text says. */
export function isDefinite(reply: string): boolean {
  return neverBegun.test(reply) || isDefiniteIn(redisErrors, /^[A-Z]+(?= |$)/.exec(reply)?.[0]);
}
