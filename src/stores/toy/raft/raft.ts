/**
 * The Raft store as a program: `node raft.js --data DIR [--bug NAME]... [--seed S]`.
 *
 * It does not use the wall clock, so `--skew-ms` is accepted and has no effect.
 */
import { join } from 'node:path';
import { Random } from '../../../base/random.ts';
import { parseFlags } from '../flags.ts';
import { openJournal } from '../journal.ts';
import { serve } from '../program.ts';
import type { Command } from './key-value.ts';
import type { RaftRecord } from './persistent-state.ts';
import { RaftStore } from './raft-store.ts';

const { data, bugs, seed } = parseFlags(process.argv.slice(2));

serve(surroundings => {
  const { id } = surroundings;
  const journal = openJournal<RaftRecord<Command>>(join(data, `${id}.raft.jsonl`));
  return new RaftStore({ ...surroundings, journal, bugs, random: Random.fromSeed(seed).fork('raft', id) });
});
