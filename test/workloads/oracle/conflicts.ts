/** A key whose replicas may end with any change that nothing has replaced. */
import { type Definition, equal, type Op, precedes, type Trace } from './definition.ts';
import { readBack } from './read-back.ts';

const agree = ({ allRespond, last }: Trace) =>
  allRespond('read') && last('read').every(read => equal(read.output, last('read')[0]?.output));

function mayWin({ ok, tried, last }: Trace, isByTime: boolean): boolean {
  const winner = last('read')[0]?.output ?? null;
  const changes = ok('write', 'delete');
  const sources = tried('write', 'delete').filter(({ input }) => equal(input, winner));
  if (sources.length === 0) return changes.length === 0;
  const stateOf = (op: Op) => (op.f === 'read' ? op.output : op.input);
  const shows = (op: Op | undefined, state = winner) => op !== undefined && equal(stateOf(op), state);
  const followsDelete = (read: Op, source: Op) =>
    precedes(source, read) && ok('read', 'write').some(op => op.node === read.node && !shows(op) && precedes(op, read));
  const isOf = (known: Op | undefined, source: Op) =>
    known === source ||
    (known?.f === 'read' &&
      shows(known) &&
      sources.every(each => precedes(known, each) !== (each === source)) &&
      (winner !== null || followsDelete(known, source)));
  const ended = ok('read', 'write', 'delete').toSorted((one, other) => one.return - other.return);
  if (isByTime)
    return sources.some(
      source => !ended.some(known => isOf(known, source) && changes.some(change => precedes(known, change))),
    );

  const baseOf = (change: Op) => {
    const before = ended.filter(op => op.node === change.node && precedes(op, change));
    const own = before.findLast(op => op.f !== 'read');
    return own && before.slice(before.indexOf(own)).every(op => shows(op, own.input)) ? own : before.at(-1);
  };
  const isClosed = (other: Op, change: Op) =>
    tried('write', 'delete').some(
      heir => shows(baseOf(heir), other.input) && heir.call > other.call && heir.call <= change.call,
    ) ||
    ended.some(
      op =>
        op.node === other.node &&
        shows(op) &&
        op.return > (other.outcome === 'ok' ? other.return : other.call) &&
        precedes(op, change),
    );
  const hasRival = (change: Op) =>
    change.f === 'write' &&
    !ok('read').some(read => read.node === change.node && shows(read, change.input) && read.return > change.return) &&
    tried('write', 'delete').some(
      other => !precedes(change, other) && !shows(other) && !shows(baseOf(other)) && !isClosed(other, change),
    );
  return sources.some(source => !changes.some(change => isOf(baseOf(change), source) && !hasRival(change)));
}

export const conflicts: Definition[] = ['eventual', 'last-write-wins'].map(level => ({
  ...readBack,
  workload: 'conflicts',
  checkers: [level],
  allows: trace =>
    readBack.allows({ ...trace, allRespond: () => false }) && (!agree(trace) || mayWin(trace, level !== 'eventual')),
  proves: trace => readBack.proves(trace) && agree(trace),
}));
