/**
 * The last stage of an audit: records the store, and recovers it from the states that a crash could have left. Each try is an
 * ordinary run in the journal.
 *
 * The states of one recording need its addresses, so they take turns on one cluster. Several recordings run side by side.
 */
import { availableParallelism } from 'node:os';
import { present } from '../../base/assert.ts';
import { countOf, showCount } from '../../base/text.ts';
import { crashState } from '../../fault/kinds/crash-state.ts';
import { entriesOfType } from '../../journal/schema.ts';
import type { Shard } from '../../orchestrator/episodes/draw.ts';
import { mustRunAlone } from '../../orchestrator/pool/cluster-kind.ts';
import type { Pool } from '../../orchestrator/pool/pool.ts';
import type { WorkloadChoice } from '../planner/space.ts';
import type { Subject } from '../subject.ts';
import { Lane, type Search } from './lane.ts';
import { planRecording, recordedWorkloads } from './plans.ts';

export interface StageOptions extends Pick<Search, 'journal' | 'timeIsUp' | 'onOutcome'> {
  readonly pool: Pick<Pool, 'run' | 'mostJobs'>;
  /** Those that are known to work on the system. */
  readonly workloads: readonly WorkloadChoice[];
  readonly seed: string;
  readonly shard: Shard;
  /** Of this shard. */
  readonly mostTries: number;
  readonly onNotice: (sentence: string) => void;
}

/** A try mostly waits, for containers and elections. */
const lanesPerProcessor = 1.5;
const mostLanes = 8;
/** Each further recording of a lane gets twice as many, so that a short audit sees several, and a long one finishes some. */
const firstTries = 100;

export async function tryCrashStates(subject: Subject, options: StageOptions): Promise<void> {
  const { journal, pool, timeIsUp, shard } = options;
  const { name } = subject;
  const workloads = await recordedWorkloads(subject, options.workloads);
  if (workloads.length === 0) return;
  const earlier = entriesOfType(journal, 'points').findLast(
    each => each.name === name && each.kind === crashState.name,
  );
  const counts = { known: earlier?.known ?? 0, tried: earlier?.tried ?? 0 };
  let triesLeft = options.mostTries - counts.tried;
  const search: Search = {
    ...options,
    name,
    tries: new Map(),
    investigated: new Set(),
    mayTry: () => triesLeft-- > 0,
    onCounts({ known, tried }) {
      counts.known += known;
      counts.tried += tried;
      journal.append({ type: 'points', name, kind: crashState.name, ...counts });
    },
    onOutcome(outcome) {
      const reason = outcome.run?.facts.notCovered;
      if (reason !== undefined && outcome.end === 'complete')
        options.onNotice(`crash states do not cover ${name}: ${reason}`);
      options.onOutcome(outcome);
    },
  };

  // A resumed audit must not repeat its seeds.
  const stem = `${options.seed}-states-${shard.index}-${entriesOfType(journal, 'resume').length}`;
  let recordings = 0;
  let uselessInRow = 0;
  const work = async (): Promise<void> => {
    // Another workload may work where one did not.
    for (let mostTries = firstTries; !timeIsUp.aborted && triesLeft > 0 && uselessInRow <= workloads.length; ) {
      const number = recordings++;
      const workload = present(workloads[(number + shard.index - 1) % workloads.length]);
      await using lane = new Lane(search, await planRecording(subject, workload, `${stem}-${number + 1}`));
      const wasUseful = await lane.run(mostTries);
      uselessInRow = wasUseful ? 0 : uselessInRow + 1;
      if (wasUseful) mostTries *= 2;
    }
  };
  const lanes = Math.min(pool.mostJobs, mostLanes, Math.ceil(lanesPerProcessor * availableParallelism()));
  const results = await Promise.allSettled(Array.from({ length: mustRunAlone(subject.base) ? 1 : lanes }, work));
  for (const result of results) if (result.status === 'rejected') throw result.reason as Error;
  if (counts.known > 0)
    options.onNotice(
      `crash states of ${name}: ${showCount(counts.tried)} of ${countOf(counts.known, 'known state')} tried`,
    );
}
