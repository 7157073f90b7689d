/**
 * Hides secrets in text that arrives in pieces, such as the output of a program. The end of a piece may cut a secret in two,
 * so only whole lines are passed on.
 */
import { hide, hideUpTo } from './secrets.ts';

/** Of a line that does not end, all but the last part is passed on. That part may be the beginning of a secret. */
const longestLine = 256 * 1024;
const lastPart = 16 * 1024;

export class HiddenLines {
  private readonly take: (text: string) => void;
  private begun = '';

  constructor(take: (text: string) => void) {
    this.take = take;
  }

  add(piece: string): void {
    // Only the piece is searched: a long line may come in thousands of them.
    const whole = piece.lastIndexOf('\n') + 1;
    if (whole > 0) this.take(hide(this.begun + piece.slice(0, whole)));
    this.begun = whole > 0 ? piece.slice(whole) : this.begun + piece;
    if (this.begun.length <= longestLine) return;
    const at = this.begun.length - lastPart;
    const isWithinCharacter = (this.begun.codePointAt(at - 1) as number) > 0xffff;
    const [hidden, rest] = hideUpTo(this.begun, isWithinCharacter ? at - 1 : at);
    this.take(hidden);
    this.begun = rest;
  }

  /** Passes on a last line that has no end. */
  end(): void {
    if (this.begun !== '') this.take(`${hide(this.begun)}\n`);
    this.begun = '';
  }
}
