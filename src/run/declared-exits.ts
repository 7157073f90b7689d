/**
 * Decides whether the claims allow a node to exit now. They do during a fault that they name, and for a while afterwards: a deposed
 * leader may hear of its successor only when TCP retransmits. A restart opens no such window, so a node that keeps exiting ends the run.
 */
import { type ExitClaim, type FaultNames, isUnder, strongClaims } from '../base/claims.ts';
import type { Nanos, NodeName } from '../base/names.ts';
import { orElse } from '../base/or-else.ts';
import { countOf, enumerate } from '../base/text.ts';
import { nanosPerMs } from '../base/time.ts';
import { namesOf } from '../fault/family.ts';
import { faultKind } from '../fault/kinds/catalogue.ts';
import { crashAimOf } from '../fault/kinds/crash-state.ts';
import type { HistoryEvent } from '../history/event.ts';
import type { OrderlyExit } from '../runtime/cluster.ts';
import type { Crash } from '../runtime/crashes/crash.ts';
import type { RunOptions } from './run-options.ts';

type Options = Pick<RunOptions, 'plan' | 'faults' | 'clock'>;

/** The quorum proof pauses nodes too, but records no fault. */
const pause: FaultNames = { kind: 'pause', family: 'pause' };

export class DeclaredExits {
  private readonly restarted: NodeName[] = [];
  private readonly options: Options;
  /** By the id of a planned fault. */
  private readonly windows = new Map<number, { readonly from: Nanos; until: Nanos }>();

  constructor(options: Options) {
    this.options = options;
  }

  /** A crash state that the store rejects is a result, and must stay one. */
  get areDeclared(): boolean {
    return !crashAimOf(this.options) && this.claims({ isStarting: false }).length > 0;
  }

  get notes(): readonly string[] {
    const { length } = this.restarted;
    const nodes = enumerate([...new Set(this.restarted)].toSorted());
    return length === 0 ? [] : [`${countOf(length, 'declared exit')} of ${nodes}; each restart is listed as a kill`];
  }

  see(event: HistoryEvent): void {
    if (event.type !== 'fault') return;
    if (event.fault.followsExit && event.phase === 'begin') this.restarted.push(...event.fault.targets);
    const { from = event.time } = this.windows.get(event.fault.id) ?? {};
    this.windows.set(event.fault.id, { from, until: event.phase === 'begin' ? Infinity : 2 * event.time - from });
  }

  allow({ code, isStarting, sincePauseMs }: OrderlyExit): boolean {
    const { plan, clock } = this.options;
    const since = clock.now() - plan.convergenceDeadlineMs * nanosPerMs;
    const recent = this.faults(id => (this.windows.get(id)?.until ?? -Infinity) >= since);
    if (sincePauseMs <= plan.convergenceDeadlineMs) recent.push(pause);
    return this.claims({ isStarting }).some(
      ({ codes, under }) => (codes?.includes(code) ?? true) && recent.some(fault => !under || isUnder(under, fault)),
    );
  }

  /** Adds how to declare an exit that may have been on purpose. */
  withHint(crash: Crash): Crash {
    const { quorum = 'off' } = this.options.plan;
    const faults = [...this.faults(() => true), ...(quorum === 'off' ? [] : [pause])];
    if (crash.orderlyCode === undefined || faults.length === 0) return crash;
    const under = [...new Set(faults.map(({ family }) => family))].join(', ');
    const hint = `A node may exit on purpose during a fault and shortly after it, if you declare that with claims: {exits: [{codes: ${crash.orderlyCode}, under: [${under}]}]}`;
    return { ...crash, sentence: `${crash.sentence}\n${hint}` };
  }

  private faults(isWanted: (id: number) => boolean): FaultNames[] {
    const { plan, faults } = this.options;
    return plan.schedule
      .filter(({ id }) => isWanted(id))
      .map(({ kind, parameters }) =>
        orElse(() => namesOf(faultKind(kind, faults), parameters), { kind, family: 'custom' }),
      );
  }

  /** An exception for recovery allows any orderly exit. A node that refuses to start is what it describes, so that one stays down. */
  private claims({ isStarting }: Pick<OrderlyExit, 'isStarting'>): readonly Partial<ExitClaim>[] {
    const { claims = strongClaims, workload } = this.options.plan;
    const exceptions = claims.except.filter(
      ({ guarantees, majority, workloads = [workload] }) =>
        guarantees.includes('recovery') && !majority && workloads.includes(workload),
    );
    return [...(claims.exits ?? []), ...(isStarting ? [] : exceptions)];
  }
}
