/** How a command that ran inside of a node ended, in words. */
import { hide } from '../base/secrets/secrets.ts';
import type { CommandResult } from './cluster.ts';

const longestOutput = 300;

/** `failed with exit code 127: sh: 1: rabbitmqctl: not found` */
export function outcomeOf({ code, output }: CommandResult): string {
  if (code === 0) return 'succeeded';
  const how = code === null ? 'did not end in time' : `failed with exit code ${code}`;
  return output === '' ? how : `${how}: ${output.replace(/\s+/g, ' ').slice(-longestOutput)}`;
}

export function requireSuccess(command: string, result: CommandResult): void {
  if (result.code !== 0) throw new Error(hide(`\`${command}\` ${outcomeOf(result)}`));
}
