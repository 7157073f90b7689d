/**
 * dbcop's text format, `.hist`: transactions such as `[x==1 y:=2 z==?]`, any number on a line.
 *
 * A `!` after a transaction says that it did not commit. A line of dashes ends a session, and `//` begins a comment.
 */
import { showValue } from '../../../base/text.ts';
import { Malformed } from '../../malformed.ts';
import { integerOf, type Sessions } from './sessions.ts';

export function isDbcopText(head: string): boolean {
  return /^(?:[-\s]|\/\/.*\r?\n)*\[[ \t]*[\p{L}\p{N}_]+(?::=|==)/u.test(head);
}

/** Throws `Malformed`. */
export function addDbcopText(sessions: Sessions, text: string): void {
  let process = 0;
  for (const [at, written] of text.split('\n').entries()) {
    const line = at + 1;
    const content = written.replace(/\/\/.*/, '').trim();
    if (/^-+$/.test(content)) {
      process++;
      continue;
    }
    let end = 0;
    for (const [whole, events = '', uncommitted] of content.matchAll(/\s*\[([^[\]]*)\](!?)/gy)) {
      end += whole.length;
      const id = sessions.begin(process, uncommitted ? 'fail' : 'ok');
      for (const event of events.trim().split(/\s+/)) {
        const [, key, operator, version = ''] = /^([\p{L}\p{N}_]+)(:=|==)(\d+|(?<===)\?)$/u.exec(event) ?? [];
        if (key === undefined)
          throw new Malformed(`expected x:=1, x==1 or x==?, but found ${showValue(event)}`, { line });
        sessions.add(id, operator === ':=', key, version === '?' ? null : integerOf(version));
      }
    }
    if (end < content.length) throw new Malformed('expected transactions such as [x==1 y:=2], or ---', { line });
  }
}
