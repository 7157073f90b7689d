/**
 * Compares each algorithm with its definition, which tries every order, on random small histories. Witnesses are replayed, and culprits must
 * be impossible alone.
 *
 *     node bench/endurance/histories.mjs [count=250000] [algorithms...]
 *
 * Each algorithm judges `count` more histories, from where the tally ends. The test can be stopped at any time. A history to which
 * a monitor does not apply is not counted. A disagreement is printed with its history, and ends the test.
 */
import { linearizableAlgorithms } from './linearizable/algorithms.mjs';
import { addToTally, countIn, nextCase } from './tally.mjs';
import { weakerAlgorithms } from './weaker-models.mjs';

/** Each takes the number of a history, and returns `{ isValid, fault, history }`, or null if it does not apply. */
const algorithms = { ...linearizableAlgorithms, ...weakerAlgorithms };
const historiesInOneGo = 250_000;

const [asked = '250000', ...names] = process.argv.slice(2);
const count = countIn(asked);
const unknown = names.find(name => !(name in algorithms));
if (unknown) throw new Error(`there is no algorithm "${unknown}", only ${Object.keys(algorithms).join(', ')}`);

for (const subject of names.length > 0 ? names : Object.keys(algorithms)) {
  for (let left = count; left > 0; left -= historiesInOneGo) {
    const go = compare(subject, { from: nextCase('histories', subject), wanted: Math.min(historiesInOneGo, left) });
    addToTally({ test: 'histories', subject, ...go });
    if (go.problems > 0) process.exit(1);
  }
}

function compare(subject, { from, wanted }) {
  const go = { count: 0, problems: 0, invalid: 0, next: from };
  while (go.count < wanted) {
    const outcome = algorithms[subject](go.next);
    if (outcome?.fault) {
      console.log(`${subject}, history ${go.next}: ${outcome.fault}\n${JSON.stringify(outcome.history)}`);
      // The next go begins with this history again.
      return { ...go, problems: 1 };
    }
    go.next++;
    if (outcome === null) continue;
    go.count++;
    if (!outcome.isValid) go.invalid++;
  }
  return go;
}
