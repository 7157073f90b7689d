/**
 * The balances of all accounts have the same total, whoever reads them and whenever: a transfer changes two of them and not their sum.
 * A system that runs the operations of `bank` begins empty, so that is 0 if the reads name every account. Otherwise it is that of the reads
 * before the first transfer, or else that of most reads.
 *
 * A store that forgets whole transfers keeps the total. Any read may be a stale snapshot, so only the final reads of a bank that began empty
 * prove a loss (`balances.ts`). Elsewhere a last read that shows no trace of the transfers only keeps the history from passing.
 *
 * How it can mislead: without final reads, a store that forgets some transfers passes. The summary says so.
 */
import { groupBy } from '../../base/group-by.ts';
import { isJsonObject } from '../../base/json-object.ts';
import { addsExactly, sum } from '../../base/sum.ts';
import { countOf, showValue } from '../../base/text.ts';
import type { Checker, CheckResult } from '../../checker/checker.ts';
import { lastAnswers } from '../../checker/convergence/final-reads.ts';
import { createFlaws, type Flaw } from '../../checker/flaws/flaws.ts';
import { atNode } from '../../checker/flaws/words.ts';
import { UnsupportedOperation } from '../../checker/unsupported.ts';
import { rollbacksIn } from '../../history/backups.ts';
import { isForeign } from '../../history/event.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import { sameValue } from '../../model/value.ts';
import { requireShape } from '../shared/shape.ts';
import { bookingsOf, cancelOut, type End, judgeBalances, omitsAccount } from './balances.ts';

const kinds = {
  'wrong-total': { noun: 'wrong total', violation: 'wrong-total' },
  'impossible-balance': { noun: 'impossible balance', violation: 'wrong-count' },
  'malformed-answer': { noun: 'malformed answer', violation: 'malformed-answer' },
} as const;

export const bank: Checker = {
  name: 'bank',
  summary:
    'the balances of all accounts have the same total in every read, and in a run no transfer is missing in the end',
  anomalies: Object.keys(kinds),
  check,
};

interface Statement {
  readonly read: Operation;
  readonly accounts: number;
  readonly total: number;
}

function check(history: History): CheckResult {
  requireShape(history, { checker: 'bank', functions: ['transfer', 'read'], looks: ['read'] });
  const flaws = createFlaws('bank', kinds);
  const beginsEmpty = (history.header.operationsOf ?? history.header.workload) === 'bank';
  const statements: Statement[] = [];
  const transfers: Operation[] = [];
  for (const operation of history.operations) {
    if (operation.f === 'transfer' && operation.outcome !== 'fail') transfers.push(operation);
    if (operation.f !== 'read' || operation.outcome !== 'ok') continue;
    const statement = statementOf(operation);
    if (statement === null && isForeign(history.header)) throw unreadable(operation);
    const flaw =
      statement === null
        ? withBalances(operation, ', which is no list of numbers.')
        : otherAccounts(statement, statements[0] ?? null);
    if (flaw !== null) flaws.add('malformed-answer', () => flaw);
    else if (statement !== null) statements.push(statement);
  }
  const [first = null, last = null] = [statements[0], statements.at(-1)];
  const bookings = bookingsOf(transfers);
  const isClosed = beginsEmpty && !statements.some(({ read }) => bookings && omitsAccount(read, bookings));
  const right = isClosed ? null : firstRight(statements, history);
  const isWrong = ({ total }: Statement): boolean => total !== (right?.total ?? 0);
  const finalIds = new Set(lastAnswers(history, ({ f }) => f === 'read').map(({ id }) => id));
  const finals = statements.filter(({ read }) => finalIds.has(read.id));
  const mended = last !== null && ![...finals, last].some(isWrong) ? last : null;
  for (const wrong of statements.filter(isWrong)) {
    // Before the first read with the right total, the total may really have been another one.
    const isTorn = mended !== null && mended.read.call >= wrong.read.return && wrong.read.id >= (right?.read.id ?? 0);
    if (isTorn) flaws.add('wrong-total', () => torn(wrongTotal(wrong, right), mended), 'read-skew');
    else flaws.add('wrong-total', () => wrongTotal(wrong, right));
  }
  const end = bookings && beginsEmpty && mended && endOf(history, finals);
  if (end) judgeBalances(bookings, end, flaws);
  const [reads, changed] = [statements.length, transfers.filter(({ outcome }) => outcome === 'ok').length];
  const isAsAtFirst = ({ read: { output } }: Statement): boolean =>
    beginsEmpty ? Object.values(output ?? []).every(balance => balance === 0) : sameValue(output, first?.read.output);
  const isTraceless = last !== null && [...finals, last].every(isAsAtFirst) && !(bookings && cancelOut(bookings));
  const traceless = isTraceless
    ? 'the last read shows the same balances as at first, so the transfers may be lost; end the history with a read that is up to date'
    : null;
  const single =
    reads === 1 && !isClosed && !end ? 'the accounts were read only once, so there is no total to compare with' : null;
  const limit = end ? '' : '; only totals were checked, so lost transfers may have gone unnoticed';
  return flaws.result({
    stats: { reads, transfers: changed },
    summary: `${countOf(reads, 'read')} of all accounts after ${countOf(changed, 'transfer')}, and the total is always ${first?.total}${limit}`,
    missing:
      reads === 0 || changed === 0 ? 'no transfer succeeded, or nobody read the accounts' : (single ?? traceless),
  });
}

/** The first read with the total that counts as right. A read that no transfer can have torn outweighs any number of others. */
function firstRight(statements: readonly Statement[], { operations }: History): Statement | null {
  // A transfer that fails may leave a trace as well.
  const begin = [...operations].find(({ f }) => f === 'transfer')?.call ?? Infinity;
  const undisturbed = statements.filter(({ read }) => read.return < begin);
  const byTotal = groupBy(undisturbed.length > 0 ? undisturbed : statements, ({ total }) => total);
  return [...byTotal.values()].toSorted((one, other) => other.length - one.length)[0]?.[0] ?? null;
}

/** Null unless the final reads must show every transfer: all replicas have answered alike, and no backup was restored. */
function endOf(history: History, statements: readonly Statement[]): End | null {
  const finals = statements.map(({ read }) => read);
  const { input: accounts, output: balances } = finals[0] ?? {};
  if (!Array.isArray(accounts) || !Array.isArray(balances)) return null;
  if (!finals.every(({ input, output }) => sameValue([input, output], [accounts, balances]))) return null;
  const haveAll = history.header.nodes.every(name => finals.some(({ node }) => node === name));
  const isWhole = history.truncated === null && rollbacksIn(history).length === 0;
  return haveAll && isWhole ? { finals, accounts, balances } : null;
}

/** Null unless the answer has whole numbers: in a list, or by account. */
function statementOf(read: Operation): Statement | null {
  const balances = isJsonObject(read.output) ? Object.values(read.output) : read.output;
  if (!Array.isArray(balances) || !balances.every(Number.isInteger) || !addsExactly(balances)) return null;
  return { read, accounts: balances.length, total: sum(balances as readonly number[]) };
}

function unreadable({ id, output, return: event }: Operation): UnsupportedOperation {
  return new UnsupportedOperation(
    `read (#${id}) was answered ${showValue(output)}, which the checker bank cannot add up`,
    {
      event,
      hint: 'record the balances as whole numbers, together below 2^53: [50, 50], or {"a": 50, "b": 50}',
    },
  );
}

/** A read returns the accounts that it names. Where it names none, accounts may come and go, unless a total of 0 would hide that all went. */
function otherAccounts({ read, accounts }: Statement, first: Statement | null): Flaw | null {
  if (Array.isArray(read.input)) {
    const asked = read.input.length;
    return accounts === asked ? null : withBalances(read, `, although it was asked for ${countOf(asked, 'account')}.`);
  }
  if (first === null || first.total !== 0 || accounts >= first.accounts) return null;
  return withBalances(read, `, although ${atNode(first.read)} had found ${countOf(first.accounts, 'account')}.`, first);
}

function wrongTotal({ read, total }: Statement, right: Statement | null): Flaw {
  const rule =
    right === null
      ? 'every transfer leaves the total at 0'
      : `${atNode(right.read)} found a total of ${right.total}, which no transfer changes`;
  return withBalances(read, `. They add up to ${total}, although ${rule}.`, right);
}

/** `mended`: the last read, in which the total is right. */
function torn(wrong: Flaw, mended: Statement): Flaw {
  return {
    explanation: `${wrong.explanation} In the end the total is right: see ${atNode(mended.read)}.`,
    operations: [...wrong.operations, mended.read.id],
    variant: 'torn',
  };
}

function withBalances(read: Operation, end: string, other: Statement | null = null): Flaw {
  const explanation = `${atNode(read)} returned the balances ${showValue(read.output)}${end}`;
  return { explanation, operations: other === null ? [read.id] : [other.read.id, read.id] };
}
