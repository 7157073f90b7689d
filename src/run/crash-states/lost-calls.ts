/** The calls whose loss sets a crash state apart, in a form that is the same in other recordings and on other nodes. */
import { changesName, labelOf } from './calls.ts';
import { type CrashState, models } from './models.ts';
import { type CrashRecording, logOf, nodeStates } from './recording.ts';

/** The likeliest cause first. A kill loses nothing that ran, so the calls on both sides of it stand in. */
export function lostCalls(recording: CrashRecording, state: CrashState): readonly string[] {
  const log = logOf(recording, state.node);
  const { model, cut, change = cut } = state;
  const labels = (positions: readonly number[], { calls } = log): readonly string[] =>
    positions.flatMap(index => calls[index] ?? []).map(labelOf);
  if (model === 'torn-write') return labels([cut]);
  if (model === 'kill') return [...new Set(labels([cut, cut - 1]))];
  if (model === 'unsynced-data') {
    const writes = nodeStates(recording, state).flatMap(each => labels([...each.loss.calls].toReversed(), each.log));
    return [...new Set(writes)];
  }
  // Nearly every state also loses some writes, which would make all of them alike.
  const names = [...models[model](log, state).calls].filter(index => log.calls[index] && changesName(log.calls[index]));
  return [...new Set(labels([change, ...names]))];
}
