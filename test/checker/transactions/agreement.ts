/**
 * Compares the verdict on a small history of lists with the definitions, and checks every proof in it.
 */
import { Random } from '../../../src/base/random.ts';
import { type Level, levels } from '../../../src/checker/transactions/levels.ts';
import { judgeLists } from '../../../src/checker/transactions/lists/judge-lists.ts';
import { levelsByAxioms } from './oracle/axioms.ts';
import { executableLevels, isExplained, levelsByExecution } from './oracle/execution.ts';
import { levelsByVersionOrders } from './oracle/version-orders.ts';
import { flawOf } from './proofs.ts';
import { randomHistory } from './random-history.ts';
import { recorded, type SmallTransaction } from './small.ts';

export interface Agreement {
  /** What is wrong, in a few words each. */
  readonly faults: readonly string[];
  readonly holding: readonly Level[];
}

/** `runs`: also runs the transactions in every order, which takes half of the time and should add nothing. */
export function compareLists(history: readonly SmallTransaction[], { runs = true } = {}): Agreement {
  const transactions = recorded(history, 'lists');
  const { levels: verdicts, order } = judgeLists(transactions);
  const holding = levels.filter(level => verdicts[level].validity === 'holds');
  const expected = new Set<Level>([...levelsByVersionOrders(history), ...levelsByAxioms(history, 'lists')]);
  const faults = levels
    .filter(level => verdicts[level].validity !== (expected.has(level) ? 'holds' : 'fails'))
    .map(level => `${level} ${expected.has(level) ? 'holds' : 'fails'}`);
  const executed = runs ? levelsByExecution(history, 'lists') : executableLevels.filter(level => expected.has(level));
  if (executableLevels.some(level => executed.includes(level) !== expected.has(level)))
    faults.push('the definitions disagree');
  for (const level of levels) {
    const verdict = verdicts[level];
    const flaw =
      verdict.validity === 'fails' ? flawOf(level, verdict.anomaly, { history, keys: transactions.keys }) : null;
    if (flaw) faults.push(`${level}: ${flaw}`);
  }
  const strongest = executableLevels.find(level => holding.includes(level));
  const inOrder = Array.from(order ?? [], t => history[t]!);
  const isWhole = history.every(each => each.outcome !== 'ok' || inOrder.includes(each));
  if (strongest === undefined ? order !== null : !isWhole || !isExplained(inOrder, strongest, 'lists')) {
    faults.push(`the order does not show that ${strongest ?? 'no level'} holds`);
  }
  return { faults, holding };
}

/** The history with this number, which is always the same. */
export function listHistory(number: number): readonly SmallTransaction[] {
  return randomHistory(Random.fromSeed(number), { holding: 'lists', transactions: number % 8 === 0 ? 5 : 4 });
}
