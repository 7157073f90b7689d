/**
 * Compares the general search with the definition: its verdict, the order that it finds, and for an invalid history the
 * event after which no call mattered.
 */

/** `patience`: see `SearchOptions`. */
export function searchJudge({ program, model, oracle, patience }) {
  const { Search, witnessFault } = program;
  const options = patience === undefined ? {} : { patience };
  return {
    /** Returns the disagreement in words, or null. */
    judge({ operations, subhistory, first }) {
      const search = new Search(model, subhistory, options);
      const verdict = search.run(Infinity, () => false);
      const expected = first === null ? 'valid' : 'invalid';
      if (verdict !== expected) return `says ${verdict}, but it is ${expected}`;
      if (verdict === 'valid') {
        const order = Array.from(search.witness(), position => subhistory.id[position]);
        return witnessFault(model, operations, order);
      }
      const until = subhistory.time(search.deepest);
      const begun = operations.filter(({ call }) => call <= until);
      return oracle.explains(begun) ? `says that no call after event ${until} matters, but one does` : null;
    },
  };
}
