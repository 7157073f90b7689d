/**
 * The flags of all commands that read a history: its format, and how keys are written in it.
 */
import { existsSync, statSync } from 'node:fs';
import { Option } from 'commander';
import { OrdealError } from '../base/errors.ts';
import { type Independence, independences } from '../history/read/foreign/independent.ts';
import { formatByName, formats } from '../history/read/format.ts';
import type { ReadOptions } from '../history/read/read.ts';

export interface ReadingFlags {
  readonly format: string;
  readonly independent: Independence;
}

export function formatOption(): Option {
  const names = formats.map(({ name }) => name).join(', ');
  return new Option('-f, --format <name>', `the format of the file: ${names}, or guess`).default('guess');
}

export function independentOption(): Option {
  const description = 'whether the values in a Jepsen history are pairs [key value]';
  return new Option('--independent <choice>', description).choices(independences).default('guess');
}

/** Errors: `UNKNOWN_FORMAT`. */
export function readingOf({ format, independent }: ReadingFlags): Omit<ReadOptions, 'header'> {
  return format === 'guess' ? { independent } : { independent, format: formatByName(format) };
}

/** Throws `OUTPUT_IS_INPUT` if both are the same file, by whatever names. */
export function refuseOverwriting({ history, out }: { readonly history: string; readonly out: string }): void {
  if (!existsSync(history) || !existsSync(out)) return;
  const [read, written] = [statSync(history, { bigint: true }), statSync(out, { bigint: true })];
  if (!read.isFile() || read.dev !== written.dev || read.ino !== written.ino) return;
  throw new OrdealError('the output would overwrite the input history', {
    code: 'OUTPUT_IS_INPUT',
    place: { file: out },
    hint: 'choose another output file',
  });
}
