/**
 * The definition of linearizability: it tries every order of the operations on one key. It shares nothing with the
 * algorithms under test except `step`, `observes`, `stateKey` and the hint `isRead` of the model.
 *
 * The operations that have taken effect are a set of bits. If two orders lead to the same set and the same state, only
 * one of them is continued. States and operations are numbered, so the model is asked once for each pair of them, not
 * once for each history.
 *
 * How it can mislead: a wrong model misleads it too. It assumes that operations are interchangeable if they agree in
 * everything that `step` may look at and in the process, and that states with the same key are equal.
 */

/**
 * A set of operations and the number of a state must fit into one integer, so there are at most this many operations.
 */
export const mostOperations = 10;
const mostStates = 200_000;

export function oracleOf(model) {
  const table = tableOf(model);
  const dead = new Set();

  /** Whether some order explains the operations as they are known at this event. */
  function explains(operations, moment = Infinity) {
    const judged = knownAt(operations, moment).filter(one => isJudged(model, one));
    if (judged.length > mostOperations) throw new Error(`${judged.length} operations are too many`);
    table.tidy();
    const classes = judged.map(one => table.classOf(one));
    const before = judged.map(one => bitsOf(judged, other => other.return < one.call));
    const needed = bitsOf(judged, one => one.outcome !== 'info');
    dead.clear();
    /** Whether the remaining operations can follow after these have taken effect. */
    const extend = (done, state) => {
      if ((done & needed) === needed) return true;
      const here = (state.number << mostOperations) | done;
      if (dead.has(here)) return false;
      for (let next = 0; next < judged.length; next++) {
        const isDone = ((done >> next) & 1) === 1;
        if (isDone || (before[next] & ~done) !== 0) continue;
        for (const after of table.step(state, classes[next], judged[next])) {
          if (extend(done | (1 << next), after)) return true;
        }
      }
      dead.add(here);
      return false;
    };
    return extend(0, table.initial());
  }

  /** Returns the index of the first event after which no order explains what is known, or null. */
  function firstImpossible(operations) {
    if (explains(operations)) return null;
    // A call cannot make a history impossible, because an open operation need not take effect. Once impossible, it
    // stays so.
    const ends = operations.map(one => one.return).filter(end => end !== Infinity);
    ends.sort((one, other) => one - other);
    let [low, high] = [0, ends.length - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (explains(operations, ends[middle])) low = middle + 1;
      else high = middle;
    }
    return ends[high];
  }

  return { explains, firstImpossible };
}

/** The operations as they are known at this event, if failures are known from the beginning. */
export function happenedBy(operations, moment) {
  return knownAt(
    operations.filter(one => one.outcome !== 'fail' || one.return <= moment),
    moment,
  );
}

/** The operations that have been called at this event. Those that have not returned may take effect later, or never. */
function knownAt(operations, moment) {
  if (moment === Infinity) return operations;
  return operations
    .filter(one => one.call <= moment)
    .map(one => (one.return <= moment ? one : { ...one, outcome: 'info', output: undefined, return: Infinity }));
}

/** Whether the operation took effect, its failure is an observation, or it may have changed the state. */
function isJudged(model, operation) {
  if (operation.outcome === 'ok') return true;
  if (operation.outcome === 'info') return model.hints?.isRead?.(operation) !== true;
  return model.observes?.(operation) === true;
}

function bitsOf(operations, holds) {
  let bits = 0;
  for (let index = 0; index < operations.length; index++) if (holds(operations[index])) bits |= 1 << index;
  return bits;
}

/** The answers of the model. */
function tableOf(model) {
  const classes = new Map();
  const states = new Map();
  const stateOf = value => {
    const key = model.stateKey(value);
    let state = states.get(key);
    if (state === undefined) {
      state = { number: states.size, value, after: new Map() };
      states.set(key, state);
    }
    return state;
  };
  return {
    initial: () => stateOf(model.initial),
    classOf({ f, key, input, outcome, output, process }) {
      const result = output === undefined ? '' : JSON.stringify(output);
      const text = `${f} ${key} ${outcome} ${process} ${JSON.stringify(input)} ${result}`;
      let number = classes.get(text);
      if (number === undefined) {
        number = classes.size;
        classes.set(text, number);
      }
      return number;
    },
    step(state, number, operation) {
      let after = state.after.get(number);
      if (after === undefined) {
        after = model.step(state.value, operation).map(stateOf);
        state.after.set(number, after);
      }
      return after;
    },
    /** Called between two questions. Drops all numbers if there are too many. */
    tidy() {
      if (states.size < mostStates && classes.size < mostStates) return;
      states.clear();
      classes.clear();
    },
  };
}
