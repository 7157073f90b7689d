/**
 * Which flags the shards of one job must have in common: all, except those whose definition says otherwise.
 */
import type { Command, Option } from 'commander';
import type { JsonObject } from '../base/json-object.ts';

/** Marks a flag that changes nothing about what is tested, so that each shard may have its own value. */
export function perShard(option: Option): Option {
  return Object.assign(option, { isPerShard: true });
}

export function jobFlagsOf({ options }: Pick<Command, 'options'>, flags: object): JsonObject {
  const exempt = options.filter(option => 'isPerShard' in option).map(option => option.attributeName());
  return Object.fromEntries(Object.entries(flags).filter(([name]) => !exempt.includes(name)));
}
