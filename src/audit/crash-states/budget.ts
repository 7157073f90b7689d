/** Divides the time of an audit between its episodes and its crash states. */
import { signalAfter, systemClock } from '../../base/time.ts';
import { crashState } from '../../fault/kinds/crash-state.ts';
import { factsOf } from '../../journal/journal.ts';
import type { Audit, AuditOptions } from '../audit.ts';
import { type StageOptions, tryCrashStates } from './crash-states.ts';

const usualShare = 1 / 4;

export async function auditWithCrashStates(
  audit: Audit,
  options: AuditOptions & Pick<StageOptions, 'pool'>,
): Promise<void> {
  const { journal, timeIsUp, leftMs } = options;
  const { subject, share } = audit;
  const kinds = audit.survey.faults.filter(({ unavailable }) => unavailable === null).map(({ kind }) => kind);
  const isNamed = share.namedFaults?.includes(crashState.name) ?? false;
  const reservedMs = usualShare * (leftMs() + journal.spentMs());
  // Only on request, because the models have not been compared with real power losses.
  if (!kinds.includes(crashState.name) || !isNamed) return await audit.run(options);

  const episodesLeftMs = (): number => Math.max(0, leftMs() - reservedMs);
  if (kinds.length > 1 && episodesLeftMs() > 0) {
    using time = signalAfter(systemClock(), episodesLeftMs());
    await audit.run({ ...options, timeIsUp: AbortSignal.any([timeIsUp, time.signal]), leftMs: episodesLeftMs });
    const own = factsOf(journal).executions.filter(({ result }) => result.name === subject.name);
    if (own.every(({ end }) => end === 'not-started')) return;
  }
  const { space, workloads } = audit.survey;
  const usable = new Set(workloads.filter(({ unavailable }) => unavailable === null).map(({ name }) => name));
  await tryCrashStates(subject, {
    ...options,
    ...share,
    workloads: space.workloads.filter(({ name }) => usable.has(name)),
    mostTries: Math.ceil(share.mostEpisodes / share.shard.count),
  });
}
