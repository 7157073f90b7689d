/** Reads what disk, clock, upgrade and backup faults need to know about the nodes of a group. */
import { posix } from 'node:path';
import { withoutUndefined } from '../../base/json-object.ts';
import { findFaketime, type PodSpec } from '../../runtime/docker/spec.ts';
import { invalidImage } from '../compose/refusal.ts';
import {
  entriesOf,
  type Field,
  invalidKey,
  invalidValue,
  type Members,
  membersOf,
  optional,
  required,
  someTextOf,
  textOf,
} from '../yaml/field.ts';

export function withMaintenance(pod: PodSpec, members: Members): PodSpec {
  const refusal = invalidImage(members.get('upgrade-to'));
  if (refusal) throw refusal;
  const sizeBytes = optional(members, 'data-size', field => sizeOf(field, members));
  const more = withoutUndefined({
    data: pod.data && { ...pod.data, ...withoutUndefined({ sizeBytes }) },
    faketimeLibrary: optional(members, 'faketime', faketimeOf),
    upgradeTo: optional(members, 'upgrade-to', image => ({ name: someTextOf(image) })),
    backup: optional(members, 'backup', field => backupOf(field, members)),
  });
  return { ...pod, ...more };
}

function backupOf(field: Field, members: Members): PodSpec['backup'] {
  if (!members.has('data'))
    throw invalidValue(field, 'needs the folder that a restore replaces', 'set data next to backup');
  const commands = membersOf(field, ['take', 'restore']);
  const command = (key: 'take' | 'restore'): string => someTextOf(required(commands, field, key));
  return { take: command('take'), restore: command('restore') };
}

function sizeOf(field: Field, members: Members): number {
  if (!members.has('data')) throw invalidValue(field, 'needs a data folder', 'set data next to data-size');
  const [, count, unit] = /^([1-9]\d{0,4}) ?([mg])(i?b)?$/.exec(someTextOf(field).toLowerCase()) ?? [];
  if (count === undefined)
    throw invalidValue(field, `${JSON.stringify(field.value)} is not a size`, 'write 512m or 2g');
  return Number(count) * 2 ** (unit === 'g' ? 30 : 20);
}

function faketimeOf(field: Field): string | undefined {
  if (typeof field.value !== 'boolean') return absoluteOf(field);
  return field.value ? findFaketime : undefined;
}

export function absoluteOf(field: Field): string {
  const path = someTextOf(field);
  if (/^\/+[^/]/.test(path)) return posix.resolve(path);
  throw invalidValue(field, `${JSON.stringify(path)} is not an absolute path in the container`);
}

export function filesOf(field: Field): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...entriesOf(field)].map(([path, text]) => {
      if (path.startsWith('/')) return [path, textOf(text)];
      throw invalidKey(text, `${JSON.stringify(path)} is not an absolute path in the container`);
    }),
  );
}
