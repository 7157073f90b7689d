/** An append-only log with sparse offsets and paged polls, and its committed offset. */
import {
  type Definition,
  equal,
  isRecord,
  type Json,
  linearizes,
  type Op,
  precedes,
  type Trace,
} from './definition.ts';

const isOffset = (value: Json) => Number.isInteger(value) && value >= 0;
const batch = (poll: Op): Json[] => poll.output.a ?? [];

function isWellFormed({ ok }: Trace): boolean {
  return (
    ok('send').every(send => isOffset(send.output)) &&
    ok('poll').every(
      poll =>
        isRecord(poll.output) &&
        Array.isArray(batch(poll)) &&
        batch(poll).every(entry => Array.isArray(entry) && isOffset(entry[0])),
    ) &&
    ok('list_committed_offsets').every(({ output }) => isRecord(output) && Number.isInteger(output.a ?? 0))
  );
}

/** Every way to give the sends an offset. One of unknown outcome may have any that was polled, or none. */
function logs({ ok, tried }: Trace): { offset: number; send: Op }[][] {
  const polled = [...new Set<number>(ok('poll').flatMap(poll => batch(poll).map(([offset]) => offset)))];
  let found: ReturnType<typeof logs> = [[]];
  for (const send of tried('send')) {
    const offsets: number[] = send.outcome === 'ok' ? [send.output] : polled;
    const longer = found.flatMap(log =>
      offsets.filter(offset => log.every(entry => entry.offset !== offset)).map(offset => [...log, { offset, send }]),
    );
    found = send.outcome === 'ok' ? longer : [...found, ...longer];
  }
  return found.map(log => log.toSorted((left, right) => left.offset - right.offset));
}

const finalPolls = ({ ok, isFinal }: Trace, node: string | null, offset: number) =>
  ok('poll').filter(poll => isFinal(poll) && poll.node === node && poll.input.a <= offset);
const returns = (poll: Op, offset: number) => batch(poll).some(entry => entry[0] === offset);

/** Each poll returns a page of one log, and no node finally denies a message that was acknowledged or polled. */
function isLog(trace: Trace): boolean {
  const [sends, polls] = [trace.ok('send'), trace.ok('poll')];
  if (
    sends.some(send =>
      sends.some(later => later.process === send.process && precedes(send, later) && later.output <= send.output),
    )
  )
    return false;
  const isDenied = (offset: number, send: Op) =>
    trace.nodes.some(node => {
      const last = finalPolls(trace, node, offset).at(-1);
      return (
        last &&
        batch(last).length === 0 &&
        [send, ...polls.filter(poll => returns(poll, offset))].some(proof => precedes(proof, last))
      );
    });
  return logs(trace).some(
    log =>
      polls.every(poll => {
        const page = log.filter(({ offset }) => offset >= poll.input.a).slice(0, batch(poll).length);
        return (
          page.every(({ send }) => !precedes(poll, send)) &&
          equal(
            batch(poll),
            page.map(({ offset, send }) => [offset, send.input]),
          )
        );
      }) && !log.some(({ offset, send }) => isDenied(offset, send)),
  );
}

/** A list shows a committed offset or its successor, and no less than the last commit in some order. */
function keepsCommits({ ok, tried }: Trace): boolean {
  return ok('list_committed_offsets').every(list => {
    const listed = list.output.a ?? -Infinity;
    const begun = tried('commit_offsets').filter(commit => !precedes(list, commit));
    return (
      (listed <= 0 || begun.some(({ input }) => listed === input.a || listed === input.a + 1)) &&
      linearizes([...begun, list], -Infinity, (offset, op) =>
        op === list ? (listed >= offset ? offset : null) : op.input.a,
      )
    );
  });
}

export const kafka: Definition = {
  workload: 'kafka',
  checkers: ['kafka'],
  store(random) {
    const log: [number, Json][] = [];
    const keepsGreatest = random.chance(0.5);
    let committed: number | null = null;
    let end = -1;
    return {
      request: input =>
        random.chance(0.4)
          ? { f: 'send', key: 'a', input }
          : random.pick([
              { f: 'poll', input: { a: random.integer(0, 3) } },
              { f: 'commit_offsets', input: { a: random.integer(0, 6) } },
              { f: 'list_committed_offsets', input: ['a'] },
            ]),
      apply({ f, input }, { isFresh }) {
        if (f === 'poll')
          return { a: log.filter(([offset]) => offset >= input.a).slice(0, random.integer(Number(isFresh), 4)) };
        if (f === 'list_committed_offsets') return committed === null ? {} : { a: committed };
        if (f === 'commit_offsets') return void (committed = Math.max(input.a, keepsGreatest ? (committed ?? 0) : 0));
        log.push([(end += random.integer(1, 2)), input]);
        return end;
      },
      *finalReads() {
        let page = yield { f: 'poll', input: { a: 0 } };
        while (page.a.length > 0) page = yield { f: 'poll', input: { a: page.a.at(-1)[0] + 1 } };
      },
    };
  },
  allows: trace => isWellFormed(trace) && isLog(trace) && keepsCommits(trace),
  proves: trace =>
    trace.ok('send').length > 0 &&
    trace.allRespond('poll') &&
    trace.last('poll').every(({ node }) =>
      trace.ok('send').every(({ output: offset }) => {
        const decisive = finalPolls(trace, node, offset).findLast(
          poll => returns(poll, offset) || batch(poll).length === 0,
        );
        return decisive && returns(decisive, offset);
      }),
    ),
};
