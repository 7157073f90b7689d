/** Reads `system.faults`: commands that begin, end and prove a fault. */
import { faultFamilies } from '../../base/claims.ts';
import { parseDurationMs, whyNoDuration } from '../../base/duration.ts';
import type { NodeName } from '../../base/names.ts';
import { checkTarget } from '../../fault/target.ts';
import { allCommands, type DescribedEndpoints, type DescribedFault } from '../../system/endpoints/stored.ts';
import type { UserEnvironment } from '../environment/user-environment.ts';
import {
  entriesOf,
  type Field,
  invalidKey,
  invalidValue,
  membersOf,
  optional,
  placeOf,
  required,
  someTextOf,
  wordOf,
} from '../yaml/field.ts';

export function commandFaultsOf(field: Field, nodes: readonly NodeName[]): readonly DescribedFault[] {
  return Array.from(entriesOf(field), ([name, fault]) => {
    if (!/^[a-z][\w-]*$/i.test(name) || name === 'none' || name === allCommands)
      throw invalidKey(fault, `"${name}" cannot be the name of a fault`, 'use a name such as failover');
    const members = membersOf(fault, ['begin', 'end', 'proof', 'target', 'for', 'timeout', 'family']);
    const command = (key: string, hint: string): string => someTextOf(required(members, fault, key, hint));
    const target = optional(members, 'target', someTextOf) ?? 'one';
    checkTarget(target, nodes, placeOf(members.get('target') ?? fault));
    return {
      name,
      commands: {
        begin: command('begin', 'a command that causes the fault'),
        end: command('end', "a command that undoes the fault and can be repeated; 'true' if there is nothing to undo"),
        proof: command('proof', 'a command that succeeds before the fault and fails during it, or the reverse'),
      },
      target,
      forMs: optional(members, 'for', durationOf) ?? 3_000,
      timeoutMs: optional(members, 'timeout', durationOf) ?? 60_000,
      family: optional(members, 'family', each => wordOf(each, faultFamilies)) ?? 'custom',
    };
  });
}

function durationOf(field: Field): number {
  const text = someTextOf(field);
  const durationMs = parseDurationMs(text);
  if (durationMs !== null && durationMs >= 50) return durationMs;
  throw invalidValue(
    field,
    durationMs === null ? `"${text}" ${whyNoDuration(text)}` : 'must be at least 50ms',
    'write 45s or 2m',
  );
}

/** Set by the shell or by ordeal. Redacting them would garble every path. */
const ambient = /^(HOME|PATH|PWD|USER|TMPDIR|_|ORDEAL_(NODE|HOST|PORT))$/;

/** A name that is not in the environment belongs to the script itself, or to a remote shell. */
export function variablesIn(script: string, environment: UserEnvironment): DescribedEndpoints['variables'] {
  const names = new Set(Array.from(script.matchAll(/\$\{?([a-z_]\w*)/gi), ([, name = '']) => name));
  return [...names].flatMap(name => {
    const value = ambient.test(name) ? undefined : environment.perShard(() => environment.lookup(name));
    return value === undefined ? [] : { name, isSecret: environment.secrets.some(secret => secret.value === value) };
  });
}
