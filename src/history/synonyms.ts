/** Other usual names of operations. One applies if a model has the operation, and has none by the other name. */
import type { Requirement } from './imported.ts';

/** Each is in lower case, without punctuation. */
export const synonyms: Readonly<Record<string, readonly string[]>> = {
  read: ['get', 'load', 'r'],
  write: ['put', 'set', 'store', 'w'],
  get: ['read', 'load', 'lookup', 'r'],
  put: ['write', 'set', 'store', 'w'],
  delete: ['del', 'remove'],
  cas: ['compareandset', 'compareandswap'],
  swap: ['getset', 'getandset'],
  'put-if-absent': ['putifabsent', 'setifabsent'],
  replace: ['putifpresent', 'setifpresent'],
  acquire: ['lock', 'trylock', 'tryacquire'],
  release: ['unlock'],
  enqueue: ['offer', 'add', 'put', 'push', 'enq', 'addlast', 'offerlast'],
  dequeue: ['poll', 'take', 'remove', 'pop', 'deq', 'pollfirst', 'removefirst'],
  push: ['addfirst', 'offerfirst'],
  pop: ['poll', 'pollfirst', 'removefirst'],
  insert: ['add', 'offer', 'push'],
  'remove-min': ['poll', 'pop', 'removemin', 'deletemin', 'extractmin'],
  take: ['poll'],
  add: ['insert', 'incrby'],
  remove: ['delete', 'del', 'erase'],
  contains: ['has', 'member'],
  increment: ['inc', 'incr'],
  decrement: ['dec', 'decr', 'decrby'],
};

/** The name that an operation has among these functions; `f` if it has none. */
export function nameIn(functions: readonly string[], f: string): string {
  if (functions.includes(f)) return f;
  const plain = plainOf(f);
  return functions.find(own => own === plain || synonyms[own]?.includes(plain)) ?? f;
}

/** Returns a test for whether a name may mean one of these functions. */
export function anyNameOf(...functions: readonly string[]): (f: unknown) => boolean {
  const names = new Set(functions.flatMap(own => [plainOf(own), ...(synonyms[own] ?? [])]));
  return f => typeof f === 'string' && names.has(plainOf(f));
}

/** What the name of a map's write says about the key. In some stores, `insert` and `update` write in any case. */
export function impliedCondition(f: string): Requirement | undefined {
  const plain = plainOf(f);
  if (/^(create(only|new)?|(put|set|write|create|insert|add)(nx|if(absent|missing|notexists?)))$/.test(plain))
    return { value: null, isGuess: false };
  if (plain === 'insert' || plain === 'add') return { value: null, isGuess: true };
  return plain === 'update' ? { isGuess: true } : undefined;
}

function plainOf(f: string): string {
  return /[^a-z]/.test(f) ? f.toLowerCase().replaceAll(/[-_?!]/g, '') : f;
}
