/** What the parts of the control work with, and how they tell a response from silence. */
import type { NodeName } from '../../base/names.ts';
import { unusedNumber } from '../../generator/trial.ts';
import type { Completion } from '../../history/event.ts';
import type { Asker, Attempt } from '../self-test/asker.ts';
import type { Stage } from '../stage.ts';

export interface ControlStage extends Pick<Stage, 'plan' | 'workload' | 'clock' | 'signal'> {
  readonly asker: Asker;
  /** Those that take clients now. */
  readonly nodes: readonly NodeName[];
}

/** Beyond the keys of the self-test. */
export const firstControlKey = unusedNumber + 500_000;
export const pauseMs = 200;

const silences: readonly Completion['errorCode'][] = ['timeout', 'unreachable', 'client-ended'];

/** Silence shows nothing about the setup: the node, or this machine, may be slow. */
export function isSilent({ isLate, completion }: Attempt): boolean {
  return isLate || silences.includes(completion.errorCode);
}
