/** Signals and restarts the processes of nodes. A wrapped node starts through its points, which observe its recovery. */
import type { NodeName } from '../../../base/names.ts';
import type { ProcessControl } from '../../cluster.ts';
import type { DockerPoints } from '../points/points.ts';
import type { Pod } from './pod.ts';

export function processControl(find: (name: NodeName) => Pod, points: DockerPoints | undefined): ProcessControl {
  return {
    kill: name => find(name).kill(),
    terminate: (name, graceMs) => find(name).terminate(graceMs),
    start: name => (points && find(name).parts.isWrapped ? points.start(name) : find(name).start()),
    pause: (name, what) => find(name).pause(what),
    resume: name => find(name).resume(),
    inspect: name => find(name).inspect(),
  };
}
