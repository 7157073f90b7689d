/** Custom faults of 0.1.0: `kind` became `name`, `bit()` became `effect()`, and `forgets` did not exist. */
import type { Fault, FaultContext, FaultKind, Parameters } from './fault.ts';
import { boundCopy } from '../base/bound-copy.ts';

/** @deprecated The `Fault` of 0.1.0. Implement `effect()` instead of `bit()`. */
export interface LegacyFault extends Omit<Fault, 'effect'> {
  bit(): Promise<{ readonly bit: boolean; readonly evidence: string }>;
}

/** @deprecated The `FaultKind` of 0.1.0. */
export interface LegacyFaultKind extends Omit<FaultKind, 'name' | 'forgets' | 'prepare'> {
  readonly kind: string;
  /** Ignored: `holds` decides which faults may overlap. */
  readonly exclusive?: boolean;
  readonly prepare: (context: FaultContext, parameters: Parameters) => LegacyFault | null;
}

export function upgradeFaultKind(given: FaultKind | LegacyFaultKind): FaultKind {
  if ('name' in given) return given;
  const kind = boundCopy(given);
  return {
    // Assuming the worst can weaken a checker, but cannot cause a false alarm.
    forgets: 'disk',
    ...kind,
    name: kind.kind,
    prepare: (context, parameters) => upgradeFault(kind.prepare(context, parameters)),
  };
}

export function upgradeFault(fault: Fault | LegacyFault | null): Fault | null {
  if (!fault || 'effect' in fault || typeof fault.bit !== 'function') return fault as Fault | null;
  return {
    ...boundCopy(fault),
    async effect() {
      const { bit, evidence } = await fault.bit();
      return { tookEffect: bit, evidence };
    },
  };
}
