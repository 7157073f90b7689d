/**
 * A variant is one way in which an audit's cluster differs from the description. `audit/variants` has the rule that drops one.
 */
import { z } from 'zod';
import { canonicalJson } from '../base/canonical-json.ts';
import { countOf, enumerate } from '../base/text.ts';

const text = z.string();

/** The changes that faults need. */
const changeWords = {
  'snapshot-settings': 'settings that force snapshot transfers',
  spares: 'spare nodes',
  relay: 'a relay for clients',
  disks: 'loop devices as disks',
  clocks: 'adjustable clocks',
  wrapper: 'the wrapper',
  tracing: 'traced functions',
  recording: 'recorded file access',
  overlay: 'the overlay network',
} as const;
export type Change = keyof typeof changeWords;

const variantSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('tuning'), name: text, value: text }),
  z.object({ kind: z.literal('nodes'), count: z.int().positive() }),
  z.object({ kind: z.enum(Object.keys(changeWords) as Change[]) }),
]);
export type Variant = z.infer<typeof variantSchema>;
export const variantsSchema = z.array(variantSchema).readonly();

export const droppedSchema = z.object({
  variants: variantsSchema.describe('several if the store works with each of them alone'),
  reason: text.describe('what happened without faults'),
  kinds: z.array(text).describe('the faults that cannot be injected without them'),
});
export type Dropped = z.infer<typeof droppedSchema>;

export function hasVariants(all: readonly Variant[], wanted: readonly Variant[]): boolean {
  return wanted.every(one => all.some(other => canonicalJson(other) === canonicalJson(one)));
}

/** `with 5 nodes and the overlay network` */
export function variantsInWords(variants: readonly Variant[]): string {
  return `with ${enumerate(variants.map(variantInWords), Infinity)}`;
}

export function droppedInWords({ variants, reason, kinds }: Dropped): string {
  const lost = kinds.length === 0 ? '' : `, and so not under ${enumerate(kinds, Infinity)}`;
  return `not tested ${variantsInWords(variants)}${lost}: the cluster works as described, but with that change it fails even without faults (${reason})`;
}

function variantInWords(variant: Variant): string {
  if (variant.kind === 'tuning') return `${variant.name}=${variant.value}`;
  return variant.kind === 'nodes' ? countOf(variant.count, 'node') : changeWords[variant.kind];
}
