/** Locks, sagas, unique ids and echo. */
import {
  type Definition,
  equal,
  eventualStore,
  isDistinct,
  type Json,
  linearizes,
  type Op,
  precedes,
  rejected,
} from './definition.ts';

/** A linearizable lock whose lease may expire at any time. Only the latest grant can be released, or renewed until it is. */
export const lock: Definition = {
  workload: 'lock',
  checkers: ['lock'],
  mutableInputs: ['release', 'renew'],
  store(random) {
    let token = 0;
    let isHeld = false;
    return {
      request: () =>
        random.chance(isHeld ? 0.25 : 0.8)
          ? { f: 'acquire' }
          : { f: random.pick(['release', 'release', 'renew']), input: token - Number(random.chance(0.2)) },
      apply({ f, input }) {
        if (f === 'acquire' ? isHeld && random.chance(0.5) : !isHeld || input !== token) return rejected;
        isHeld = f !== 'release';
        return f === 'acquire' ? ++token : null;
      },
    };
  },
  isPossible: ({ f, input, from }, calls) =>
    f === 'acquire' || calls.some(grant => grant.outcome === 'ok' && grant.output === input && grant.to < from),
  allows: ({ ok }) =>
    linearizes<{ grant?: Op; isHeld?: boolean }>(ok('acquire', 'release', 'renew'), {}, ({ grant, isHeld }, op) => {
      if (op.f === 'acquire')
        return typeof op.output === 'number' && op.output > (grant?.output ?? -Infinity)
          ? { grant: op, isHeld: true }
          : null;
      if (!grant || !precedes(grant, op) || (op.f === 'renew' && !isHeld)) return null;
      const isHolder = typeof op.input === 'number' ? op.input === grant.output : op.process === grant.process;
      return isHolder ? { grant, isHeld: op.f === 'renew' } : null;
    }),
  proves: ({ ok }) => ok('release').length > 0,
};

/** Reads list steps of sagas that had begun, once each. In the end, each saga is done everywhere, aborted, or never happened. */
export const saga: Definition = {
  workload: 'saga',
  checkers: ['saga'],
  store: random =>
    eventualStore(random, {
      write: input => ({ f: 'start', input }),
      fold: ids => ids.flatMap(id => (id % 3 === 0 ? random.pick([[-id], [id, -id]]) : [id])),
    }),
  allows({ all, ok, last, nodes }) {
    const hadBegun = (step: Json, read: Op) =>
      all('start').some(start => [start.input, -start.input].includes(step) && !precedes(read, start));
    if (
      !ok('read').every(
        read =>
          Array.isArray(read.output) && isDistinct(read.output) && read.output.every(step => hadBegun(step, read)),
      )
    )
      return false;
    return all('start').every(({ input: id, outcome }) => {
      const states = last('read').map(({ output }) =>
        output.includes(-id) ? 'undone' : output.includes(id) ? 'done' : 'absent',
      );
      if (states.includes('done')) return outcome !== 'fail' && states.every(state => state === 'done');
      return outcome !== 'ok' || states.includes('undone') || states.length < nodes.length;
    });
  },
  proves: ({ ok, last, nodes }) => ok('start').length > 0 && last('read').length === nodes.length,
};

export const uniqueIds: Definition = {
  workload: 'unique-ids',
  checkers: ['unique-ids'],
  store() {
    let next = 0;
    return { request: () => ({ f: 'generate' }), apply: () => next++ };
  },
  allows: ({ ok }) => isDistinct([null, ...ok('generate').map(op => op.output ?? null)]),
  proves: ({ ok }) => ok('generate').length > 0,
};

export const echo: Definition = {
  workload: 'echo',
  checkers: ['echo'],
  store: () => ({ request: input => ({ f: 'echo', input }), apply: ({ input }) => input }),
  allows: ({ ok }) => ok('echo').every(op => equal(op.input, op.output)),
  proves: ({ ok }) => ok('echo').length > 0,
};
