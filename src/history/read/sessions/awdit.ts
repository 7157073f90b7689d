/** AWDIT's `test` format: `r KEY VALUE` or `w KEY VALUE` on each line. Dashes end a transaction, and equals signs a session. */
import type { History } from '../../history.ts';
import { Malformed } from '../../malformed.ts';
import { type Block, wholeText } from '../blocks.ts';
import { integerOf, Sessions } from './sessions.ts';

export function isAwdit(head: string): boolean {
  return /^[-=\s]*[rw][ \t]+\d+[ \t]+\d+[ \t\r]*(?:\n|$)/.test(head);
}

/** Throws `Malformed`. */
export function readAwdit(blocks: Iterable<Block>): History {
  const sessions = new Sessions();
  let process = 0;
  let transaction: number | null = null;
  for (const [at, line] of wholeText(blocks).split('\n').entries()) {
    const text = line.trim();
    const [, kind, key = '', value = ''] = /^([rw])\s+(\d+)\s+(\d+)$/.exec(text) ?? [];
    if (kind) {
      transaction ??= sessions.begin(process, 'ok');
      sessions.add(transaction, kind === 'w', integerOf(key), integerOf(value));
    } else if (/^(?:-+|=+)$/.test(text)) {
      transaction = null;
      if (text.startsWith('=')) process++;
    } else if (text !== '') throw new Malformed('expected r KEY VALUE, w KEY VALUE, ----- or =====', { line: at + 1 });
  }
  return sessions.history();
}
