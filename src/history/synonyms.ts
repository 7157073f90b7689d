/** Other usual names of operations. One applies if a model has the operation, and has none by the other name. */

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

function plainOf(f: string): string {
  return /[^a-z]/.test(f) ? f.toLowerCase().replaceAll(/[-_?!]/g, '') : f;
}
