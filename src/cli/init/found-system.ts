/** What `ordeal init` finds in a folder, and what the configuration says about it. */
import { stringify } from 'yaml';
import type { ClientProgram } from './client-program/languages.ts';

export const configurationName = 'ordeal.yaml';

export interface FoundSystem {
  /** For people: `node.py speaks the Maelstrom protocol`. */
  readonly found: string;
  /** In YAML, with comments. */
  readonly system: string;
  /** The workloads to try, the most likely first. @default the usual one of the system, then simpler ones */
  readonly workloads?: readonly string[];
  /** Takes the place of the usual one. */
  readonly likelyWorkload?: string;
  /** Whether the user chose the workload, so that no weaker one may replace it. */
  readonly isChosen?: boolean;
  /** What experiments have shown, in sentences. */
  readonly facts?: readonly string[] | undefined;
  /** What is left for the user to do before the first run. */
  readonly todo?: string | undefined;
  /** Whether the client's requests are only examples. */
  readonly isTemplate?: boolean | undefined;
  /** Set if the client is a program, whose template must be written too. */
  readonly program?: ClientProgram | undefined;
  readonly lacksDataFolder?: boolean;
  /** Whether its nodes probably keep their data only in memory. */
  readonly isVolatile?: boolean;
}

/** The comment that marks a line as a guess. Empty without a reason for doubt. */
export function guess(...reasons: readonly (string | null)[]): string {
  const given = reasons.filter(reason => reason !== null);
  return given.length > 0 ? `  # guess: ${given.join('; ')}` : '';
}

/** On one line, in quotes only where it needs them. */
export function inYaml(value: unknown): string {
  // Only double quotes keep a line break on one line.
  if (JSON.stringify(value).includes('\\n')) return JSON.stringify(value);
  return stringify(value, {
    collectionStyle: 'flow',
    flowCollectionPadding: false,
    lineWidth: 0,
    singleQuote: true,
    aliasDuplicateObjects: false,
  }).trim();
}
