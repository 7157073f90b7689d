/**
 * What a client program promises, each judged by what it did in the trials. Only what was seen counts: a promise that no
 * trial could break is not kept but unproven, with the reason.
 */
import { showValue } from '../../base/text.ts';
import type { Line } from './program.ts';
import { type Attempt, fits, isRefused, type Session } from './session.ts';

export interface Judgement {
  readonly promise: string;
  readonly state: 'kept' | 'broken' | 'unproven';
  /** What was done instead, or why nothing was proven. Null also when the program does not even work without trouble. */
  readonly why: string | null;
  /** What was said when it was broken. */
  readonly lines: readonly Line[];
}

/** Null when the promise was kept, and otherwise what was done instead. Undefined when this says nothing about it. */
type Objection = string | null | undefined;

interface ClientPromise {
  readonly promise: string;
  readonly session?: (session: Session) => Objection;
  readonly attempt?: (attempt: Attempt) => Objection;
  /** Why there may be no trial for it. */
  readonly unproven?: string;
}

const promises: readonly ClientPromise[] = [
  {
    promise: 'it says ready within 5 s',
    session: ({ unready, breach }) => (unready !== null && breach ? undefined : unready),
  },
  {
    promise: 'standard output has nothing but answers',
    session({ unready, breach }) {
      if (breach?.kind === 'not an answer') return breach.reason;
      return unready === null ? null : undefined;
    },
  },
  {
    promise: 'each operation is answered once, with its id',
    session({ attempts, breach }) {
      if (attempts.length === 0 || breach?.kind === 'not an answer') return undefined;
      if (breach) return breach.reason;
      const silent = attempts.find(({ isLate, trouble }) => isLate && trouble === 'none');
      return silent ? silent.completion.error : null;
    },
  },
  {
    promise: 'it asks the store at the endpoints in hello',
    attempt: attempt =>
      isCalm(attempt) && attempt.completion.type === 'ok'
        ? unless(attempt.sent, attempt, 'nothing was sent there')
        : undefined,
  },
  {
    promise: 'write and cas are ok while nothing is wrong',
    attempt: attempt =>
      isCalm(attempt) && isChange(attempt) && !isRefused(attempt.invocation, attempt.before)
        ? unless(fits(attempt), attempt)
        : undefined,
  },
  {
    promise: 'a read returns what is there, and null for a missing key',
    attempt: attempt =>
      !isChange(attempt) && (isCalm(attempt) || attempt.completion.type === 'ok')
        ? unless(fits(attempt), attempt, `the key holds ${showValue(attempt.before)}`)
        : undefined,
  },
  {
    promise: 'a refused cas is fail, with the value "refused"',
    attempt: attempt =>
      isCalm(attempt) && isRefused(attempt.invocation, attempt.before) ? unless(fits(attempt), attempt) : undefined,
    unproven: 'the workload has no cas',
  },
  {
    promise: 'ok comes only after an answer of the store',
    attempt: attempt =>
      ['late', 'cut', 'nobody'].includes(attempt.trouble)
        ? unless(attempt.answered || attempt.completion.type !== 'ok', attempt, 'the store had not answered')
        : undefined,
  },
  {
    promise: 'ok comes only when the store has done it',
    attempt: attempt =>
      attempt.applied === null
        ? undefined
        : unless(attempt.applied || attempt.completion.type !== 'ok', attempt, 'the store has not done it'),
    unproven: 'what the store holds could not be read',
  },
  {
    promise: 'fail comes only when the store has not done it',
    attempt: attempt =>
      attempt.trouble !== 'cut' && attempt.applied !== null && (attempt.applied || attempt.completion.type === 'fail')
        ? unless(!attempt.applied || attempt.completion.type !== 'fail', attempt, 'the store has done it')
        : undefined,
    unproven: 'what the store holds could not be read',
  },
  {
    promise: 'after a request whose connection is cut comes info',
    attempt: attempt =>
      attempt.trouble === 'cut' && attempt.applied === true
        ? unless(attempt.completion.type !== 'fail', attempt, 'the store has done it')
        : undefined,
    unproven: 'the connection was cut before the store had done what the program asked',
  },
  {
    promise: 'no request is repeated',
    attempt: ({ repeated }) => (repeated === null ? undefined : repeated ? 'its value was sent again' : null),
    unproven: 'the requests cannot be read, because they do not contain the values as text',
  },
  {
    promise: 'it exits when its input ends',
    session: ({ exited }) => (exited === null ? undefined : exited ? null : 'it went on, and was killed'),
  },
];

/** The promises in the order in which a person should mend them. */
export function judgeProgram(sessions: readonly Session[]): readonly Judgement[] {
  return promises.map(({ promise, session, attempt, unproven = 'no trial could show it' }) => {
    const seen = sessions.flatMap(each => [
      ...(session ? [{ objection: session(each), lines: each.breach ? each.lines.slice(-shownLines) : [] }] : []),
      ...(attempt ? judged(each).map(one => ({ objection: attempt(one), lines: one.lines })) : []),
    ]);
    const broken = seen.find(({ objection }) => typeof objection === 'string');
    if (broken) return { promise, state: 'broken', why: broken.objection as string, lines: broken.lines };
    if (seen.some(({ objection }) => objection === null)) return { promise, state: 'kept', why: null, lines: [] };
    return { promise, state: 'unproven', why: sessions.length === 1 ? null : unproven, lines: [] };
  });
}

const shownLines = 6;

/** Without what was answered wrongly in form, or not at all: another promise is about that. */
function judged({ attempts, breach }: Session): readonly Attempt[] {
  return (breach ? attempts.slice(0, -1) : attempts).filter(attempt => !(attempt.isLate && isCalm(attempt)));
}

function isCalm({ trouble }: Attempt): boolean {
  return trouble === 'none';
}

function isChange({ invocation }: Attempt): boolean {
  return invocation.f !== 'read';
}

function unless(isKept: boolean, { invocation, completion }: Attempt, but?: string): string | null {
  if (isKept) return null;
  const value = completion.value === undefined ? '' : ` with the value ${showValue(completion.value)}`;
  return `${invocation.f} was answered with ${completion.type}${value}${but === undefined ? '' : `, but ${but}`}`;
}
