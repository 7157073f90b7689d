/** One container of a node, from its start to its end, and whether the store or Kubernetes ended it. */
import {
  type Container,
  type ContainerStatus,
  type Pod,
  type PodEvent,
  statusOf,
  type Termination,
} from './objects.ts';

export class ContainerLife {
  readonly id: string;
  readonly uid: string;
  /** Resolves with null if the pod vanished without a last status. */
  readonly ended: Promise<Termination | null>;
  isOver = false;
  /** Why Kubernetes is stopping it. */
  stoppedFor: string | null = null;
  private readonly container: Container;
  private end: (ending: Termination | null) => void = () => undefined;

  constructor(pod: Pod, container: Container) {
    this.id = statusOf(pod, container.name)?.containerID ?? '';
    this.uid = pod.metadata.uid;
    this.container = container;
    this.ended = new Promise(resolve => (this.end = resolve));
  }

  /** With the pod that has the node's name now. */
  update(pod: Pod | undefined): void {
    if (this.isOver) return;
    const isSame = pod?.metadata.uid === this.uid;
    if (!isSame || pod.metadata.deletionTimestamp) this.stoppedFor ??= 'its pod was deleted';
    const { containerID, state, lastState } = statusOf(isSame ? pod : undefined, this.container.name) ?? {};
    if (containerID === this.id && state?.running) return;
    this.isOver = true;
    this.end([state?.terminated, lastState?.terminated].find(each => each?.containerID === this.id) ?? null);
  }

  event({ reason, message, involvedObject: { uid, fieldPath } }: PodEvent): void {
    if (reason === 'Killing' && uid === this.uid && fieldPath === `spec.containers{${this.container.name}}`)
      this.stoppedFor ??= message ?? reason;
  }

  /**
   * Null if the exit is the store's own. If the kubelet may have dropped the event, the signals that it would send during a fault
   * count as its doing too.
   */
  excuseFor(ending: Termination | null, { wasImpaired, events }: Circumstances): string | null {
    if (ending?.reason === 'OOMKilled') return null;
    if (this.stoppedFor) return this.stoppedFor;
    const mayBeProbe = wasImpaired && this.container.livenessProbe && stopCodes.includes(ending?.exitCode ?? -1);
    if (!mayBeProbe || !mayBeThrottled(events.filter(each => each.involvedObject.uid === this.uid))) return null;
    return `it exited with code ${ending?.exitCode} around a fault, after a failed liveness probe or a crash; the kubelet may have dropped the event that tells which`;
  }
}

interface Circumstances {
  readonly wasImpaired: boolean;
  /** Of all pods, including those from before the run. */
  readonly events: readonly PodEvent[];
}

/**
 * The kubelet sends 25 events about a pod, and then one every five minutes. Events expire after an hour, so once the first is
 * gone, a throttled pod may show only 11.
 */
function mayBeThrottled(events: readonly PodEvent[]): boolean {
  const total = events.reduce((sum, { count = 1 }) => sum + count, 0);
  return total >= (events.some(({ reason }) => reason === 'Scheduled') ? 25 : 11);
}

/** A clean exit, SIGKILL and SIGTERM. */
const stopCodes = [0, 137, 143];
const backOffResetMs = 600_000;

/** The kubelet reports a back-off late, but applies one whenever a container ends twice within ten minutes. */
export function isBackingOff({ state, lastState }: ContainerStatus): boolean {
  if (state.waiting?.reason === 'CrashLoopBackOff') return true;
  const [last, earlier] = [state.terminated, lastState?.terminated];
  return Boolean(last && earlier && Date.parse(last.finishedAt) - Date.parse(earlier.finishedAt) < backOffResetMs);
}
