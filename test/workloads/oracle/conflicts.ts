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
  const sightings =
    sources.length === 1 && winner !== null ? ok('read').filter(read => equal(read.output, winner)) : [];
  const isHeld = (known: Op, change: Op) =>
    known.node === change.node &&
    !ok('read').some(
      read =>
        read.node === known.node && !equal(read.output, winner) && precedes(known, read) && precedes(read, change),
    );
  const isReplaced = (known: Op) =>
    changes.some(change => precedes(known, change) && (isByTime || isHeld(known, change)));
  return sources.some(source => ![source, ...sightings].some(isReplaced));
}

export const conflicts: Definition[] = ['eventual', 'last-write-wins'].map(level => ({
  ...readBack,
  workload: 'conflicts',
  checkers: [level],
  allows: trace =>
    readBack.allows({ ...trace, allRespond: () => false }) && (!agree(trace) || mayWin(trace, level !== 'eventual')),
  proves: trace => readBack.proves(trace) && agree(trace),
}));
