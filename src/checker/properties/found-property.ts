/** A property, and what refutes it. */
import type { Property } from '../checker.ts';
import type { Flaw } from '../flaws/flaws.ts';

export interface FoundProperty {
  readonly property: Property;
  readonly failure?: {
    readonly kind: 'failed-assertion' | 'failed-command';
    readonly flaw: Flaw;
  };
}
