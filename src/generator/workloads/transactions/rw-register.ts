/**
 * Transactions that read and replace single values, as most programs do.
 *
 * The order of two blind writes can only be inferred. So half of the writes come after a read of the same key in the same transaction,
 * which shows what they replace.
 */
import type { Random } from '../../../base/random.ts';
import type { Workload } from '../../workload.ts';
import { transactional } from './transactional.ts';
import { type Planned, readAndWrite, transactions } from './generate.ts';
import { mixed, mixedPlaces } from './list-append.ts';

export const rwRegister: Workload = {
  ...transactional('w'),
  name: 'rw-register',
  summary: 'transactions that read and write single values; judged by the isolation that the store promises',
  main: ({ random }) => transactions({ random, writing: 'w', places: mixedPlaces, shape }),
};

function shape(draw: Random): readonly Planned[] {
  return mixed(draw).flatMap(([what, place]) =>
    what === 'write' && draw.chance(0.5) ? readAndWrite(place) : [[what, place]],
  );
}
