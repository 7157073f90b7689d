/** What `ordeal init` finds in a folder, and what the configuration says about it. */
import { stringify } from 'yaml';

export interface FoundSystem {
  /** For people: `node.py speaks the Maelstrom protocol`. */
  readonly found: string;
  /** In YAML, with comments. */
  readonly system: string;
  readonly workload?: string;
  /** What is left for the user to do before the first run. */
  readonly todo?: string | undefined;
}

/** On one line, in quotes only where it needs them. */
export function inYaml(value: unknown): string {
  return stringify(value, { collectionStyle: 'flow', flowCollectionPadding: false, lineWidth: 0 }).trim();
}
