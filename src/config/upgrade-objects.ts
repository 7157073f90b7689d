/** Custom objects that a request or a plan names may have been written for 0.1.0. */
import { boundCopy, isInstance } from '../base/bound-copy.ts';
import type { Import, Importable } from '../base/imports.ts';
import type { FaultKind } from '../fault/fault.ts';
import type { Workload } from '../generator/workload.ts';
import type { Store } from '../system/store.ts';
import type { System } from '../system/system.ts';
import type { RunRequest } from './request.ts';
import { withValidInheritance } from './workload-copies.ts';
import { type LegacyWorkload, upgradeWorkload } from '../generator/upgrade-workload.ts';
import { type LegacyFaultKind, upgradeFaultKind } from '../fault/upgrade-fault.ts';

/** A request whose objects may have the form of any release. */
export interface CompatibleRequest extends Omit<RunRequest, 'system' | 'workload' | 'faults'> {
  readonly system?: string | System | Store;
  readonly workload?: string | Workload | LegacyWorkload;
  readonly faults?: readonly (string | FaultKind | LegacyFaultKind)[];
}

const upgradedWorkloads = new WeakSet<object>();

/** Its own results, and the parts of a package, are returned as they are. */
export function upgradeObject(type: Import['type'], object: object): Importable {
  if ('package' in object || upgradedWorkloads.has(object)) return object as Importable;
  if (type === 'fault') return spreadable(upgradeFaultKind(object as FaultKind));
  if (type !== 'workload') return object as Importable;
  const workload = spreadable(upgradeWorkload(withValidInheritance(object as Workload)));
  upgradedWorkloads.add(workload);
  return workload;
}

/** Workloads and faults are spread to add defaults and to make variants. */
function spreadable<T extends object>(object: T): T {
  return isInstance(object) ? boundCopy(object) : object;
}
