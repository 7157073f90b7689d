/**
 * Tells whether two shards belong to the same job, from what the user wrote: the target, the flags and the configuration. All of it
 * counts, so a new flag or key needs no change here. What is resolved later, such as defaults and the host's capabilities, does not.
 *
 * `selection` is the same for all shards of a job. `variant` covers what may differ between them, but may also be all that separates
 * two jobs: the checkout and the addresses of a running store. `report/many-runs/shards.ts` uses both.
 */
import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import { canonicalJson } from '../../base/canonical-json.ts';
import type { JsonObject } from '../../base/json-object.ts';
import { hideIn, mapTexts } from '../../base/secrets/secrets.ts';
import type { ShardRecord } from '../../report/many-runs/shards.ts';
import type { Plan } from '../../run/plan.ts';
import { checkoutOf } from './checkout.ts';

export interface WrittenJob {
  readonly command: string;
  /** What stands after the command. */
  readonly target: string | undefined;
  /** Without those that are declared per shard. */
  readonly flags: JsonObject;
  /** `RunFile.written`. Empty if the target is not a configuration. */
  readonly configuration: readonly unknown[];
}

export function shardIdentity(
  { target, ...written }: WrittenJob,
  plans: readonly Plan[],
): Required<Pick<ShardRecord, 'selection' | 'variant'>> {
  const { folder, portable } = checkoutOf(written.configuration.length > 0 ? target : undefined);
  // The text of a configuration says more than its name, but its paths begin at its folder.
  const job = mapTexts({ ...written, target: folder ?? target }, portable);
  const addresses = plans.map(
    ({ system, attach }) => attach ?? ('described' in system ? system.described.endpoints?.addresses : null),
  );
  return {
    selection: digest(hideIn(job)),
    variant: digest([relative('.', target ?? '.'), [...new Set(addresses.map(canonicalJson))].toSorted()]),
  };
}

function digest(value: unknown): string {
  return createHash('sha256').update(canonicalJson(value)).digest('hex').slice(0, 12);
}
