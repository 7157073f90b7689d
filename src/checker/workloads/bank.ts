/**
 * The balances of all accounts have the same total, whoever reads them and whenever: a transfer changes two of them and not their sum.
 * In the workload `bank` that is 0, elsewhere the total of the first read.
 *
 * How it can mislead: a store that forgets whole transfers, even all of them, keeps the total.
 */
import { isJsonObject } from '../../base/json-object.ts';
import { countOf, showValue } from '../../base/text.ts';
import { isForeign } from '../../history/event.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.ts';
import type { Checker, CheckResult } from '../checker.ts';
import { createFindings, type Finding } from '../findings/findings.ts';
import { atNode } from '../findings/words.ts';
import { UnsupportedOperation } from '../unsupported.ts';
import { requireShape } from './shape.ts';

const kinds = {
  'wrong-total': { noun: 'wrong total', violation: 'wrong-total' },
  'malformed-answer': { noun: 'malformed answer', violation: 'malformed-answer' },
} as const;

export const bank: Checker = {
  name: 'bank',
  summary: 'the balances of all accounts have the same total in every read',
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
  const findings = createFindings('bank', kinds);
  const beginsEmpty = history.header.workload === 'bank';
  let first: Statement | null = null;
  let reads = 0;
  let changed = 0;
  for (const operation of history.operations) {
    if (operation.outcome !== 'ok') continue;
    if (operation.f === 'transfer') changed++;
    if (operation.f !== 'read') continue;
    const statement = statementOf(operation);
    if (statement === null && isForeign(history.header)) throw unreadable(operation);
    const flaw =
      statement === null ? finding(operation, ', which is no list of numbers.') : otherAccounts(statement, first);
    if (flaw !== null) findings.add('malformed-answer', () => flaw);
    if (flaw !== null || statement === null) continue;
    reads++;
    first ??= statement;
    const earlier = beginsEmpty ? null : first;
    if (statement.total !== (earlier?.total ?? 0)) findings.add('wrong-total', () => wrongTotal(statement, earlier));
  }
  const single =
    reads === 1 && !beginsEmpty ? 'the accounts were read only once, so there is no total to compare with' : null;
  return findings.result({
    stats: { reads, transfers: changed },
    summary: `${countOf(reads, 'read')} of all accounts after ${countOf(changed, 'transfer')}, and the total is always ${first?.total}`,
    missing: reads === 0 || changed === 0 ? 'no transfer succeeded, or nobody read the accounts' : single,
  });
}

/** Null unless the answer has whole numbers: in a list, or by account. */
function statementOf(read: Operation): Statement | null {
  const balances = isJsonObject(read.output) ? Object.values(read.output) : read.output;
  if (!Array.isArray(balances) || !balances.every(Number.isInteger)) return null;
  const total = (balances as readonly number[]).reduce((sum, balance) => sum + balance, 0);
  return { read, accounts: balances.length, total };
}

function unreadable({ id, output, return: event }: Operation): UnsupportedOperation {
  return new UnsupportedOperation(
    `read (#${id}) was answered ${showValue(output)}, which the checker bank cannot add up`,
    {
      event,
      hint: 'record the balances as whole numbers: [50, 50], or {"a": 50, "b": 50}',
    },
  );
}

/** A read returns the accounts that it names. Where it names none, accounts may come and go, unless a total of 0 would hide that all went. */
function otherAccounts({ read, accounts }: Statement, first: Statement | null): Finding | null {
  if (Array.isArray(read.input)) {
    const asked = read.input.length;
    return accounts === asked ? null : finding(read, `, although it was asked for ${countOf(asked, 'account')}.`);
  }
  if (first === null || first.total !== 0 || accounts >= first.accounts) return null;
  return finding(read, `, although ${atNode(first.read)} had found ${countOf(first.accounts, 'account')}.`, first);
}

function wrongTotal({ read, total }: Statement, earlier: Statement | null): Finding {
  const rule =
    earlier === null
      ? 'every transfer leaves the total at 0'
      : `${atNode(earlier.read)} found a total of ${earlier.total}, which no transfer changes`;
  return finding(read, `. They add up to ${total}, although ${rule}.`, earlier);
}

function finding(read: Operation, end: string, earlier: Statement | null = null): Finding {
  const explanation = `${atNode(read)} returned the balances ${showValue(read.output)}${end}`;
  return { explanation, operations: earlier === null ? [read.id] : [earlier.read.id, read.id] };
}
