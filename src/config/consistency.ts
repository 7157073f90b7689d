/**
 * What a user asks a history or a run to keep to: `linearizable,sequential`, or what a store calls it: `postgres:repeatable-read`.
 *
 * Stores use the same name for different promises, so the name of a store is replaced by the levels that its protocol promises for this
 * isolation.
 */
import { z } from 'zod';
import { byName } from '../base/by-name.ts';
import { consistenciesIn } from '../checker/consistency/levels.ts';
import { protocols } from '../client/catalogue.ts';

/** In terms of levels. Throws `UNKNOWN_CONSISTENCY`. */
export function consistencyOf(text: string): string {
  const names = text.split(',').flatMap(name => (name.includes(':') ? promised(name.trim()) : [name]));
  return consistenciesIn(names.join(',')).join(',');
}

function promised(name: string): readonly string[] {
  return byName(storePromises(), { kind: 'consistency', name, more: 'ordeal list consistencies' }).levels;
}

/** `store:isolation`, for every store whose isolation can be set. */
export function storePromises(): readonly { readonly name: string; readonly levels: readonly string[] }[] {
  return protocols.flatMap(protocol => {
    const { alike = [], settings } = protocol;
    return optionsOf(settings.shape['isolation']).flatMap(isolation => {
      const chosen = settings.parse({ isolation });
      const levels = protocol.promises?.(chosen, protocol.workloads(chosen)[0] ?? '') ?? [];
      return [protocol.name, ...alike].map(each => ({ name: `${each}:${isolation}`, levels }));
    });
  });
}

/** The texts that a setting may have. */
function optionsOf(schema: unknown): readonly string[] {
  if (schema instanceof z.ZodDefault) return optionsOf(schema.unwrap());
  return schema instanceof z.ZodEnum ? schema.options.map(String) : [];
}
