/**
 * The isolation levels that stores promise under their own names. This loads every client, so `check` imports it on demand.
 */
import { z } from 'zod';
import { protocols } from '../stores/catalogue.ts';
import type { StorePromise } from './consistency.ts';

/** `store:isolation`, for every store whose isolation can be set. */
export function storePromises(): readonly StorePromise[] {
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
