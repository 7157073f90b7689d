/** Other usual names of operations. One applies if a model has the operation, and has none by the other name. */
import type { Model } from './model.ts';

const synonyms: Readonly<Record<string, readonly string[]>> = {
  read: ['get', 'load', 'r'],
  write: ['put', 'set', 'store', 'w'],
  get: ['read', 'load', 'lookup', 'r'],
  put: ['write', 'set', 'store', 'w'],
  delete: ['del', 'remove'],
  cas: ['compareandset', 'compareandswap'],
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

/** The model's name for an operation; `f` if it has none. */
export function nameIn({ functions }: Pick<Model, 'functions'>, f: string): string {
  if (functions.includes(f)) return f;
  const plain = f.replaceAll(/[-_?!]/g, '');
  return functions.find(own => own === plain || synonyms[own]?.includes(plain)) ?? f;
}
