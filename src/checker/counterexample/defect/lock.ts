/**
 * Defects of a lock: held by two at a time, or released by somebody who does not hold it.
 */
import type { Operation } from '../../../history/operation.ts';
import { moment } from '../../anomalies/words.ts';
import { type Defect, ended, mayHaveHappened, place, type Question } from './defect.ts';

export function lockDefect(question: Question): Defect | null {
  return question.late.f === 'acquire' ? heldTwice(question) : notHeld(question);
}

function heldTwice({ late, part, words }: Question): Defect | null {
  if ((firstRelease(part, late)?.call ?? Infinity) < late.return) return null;
  for (const other of part) {
    if (other === late || other.f !== 'acquire' || other.outcome !== 'ok' || other.return > late.return) continue;
    const released = firstRelease(part, other);
    if (released && released.call < late.return) continue;
    const until = released
      ? `did not try to release it before ${moment(released.callTime, released.call)} (${words.named(released)})`
      : 'never tried to release it';
    const text = `${words.impossible(late)}process ${place(other)} held it, by ${words.named(other)} at ${ended(other)}, and ${until}.`;
    const shape = other.process === late.process ? 'acquired-twice' : 'two-holders';
    return { shape, violation: 'two-holders', text, operations: [other, late, ...(released ? [released] : [])] };
  }
  return null;
}

/** The process had released the lock as often as it may have acquired it. */
function notHeld({ late, part, words }: Question): Defect | null {
  const own = part.filter(one => one.process === late.process && mayHaveHappened(one));
  const acquires = own.filter(({ f, call }) => f === 'acquire' && call < late.return);
  const releases = own.filter(one => one.f === 'release' && one.outcome === 'ok' && one.return < late.call);
  if (releases.length < acquires.length) return null;
  const [acquire, release] = [acquires.at(-1), releases.at(-1)];
  const why =
    acquire && release
      ? `had released it by ${words.named(release)}, and had not requested it since ${words.named(acquire)}`
      : 'had not requested it by then';
  const text = `${words.impossible(late)}process ${place(late)} did not hold it; it ${why}.`;
  return {
    shape: 'released-unheld',
    violation: 'wrong-answer',
    text,
    operations: [...(acquire ? [acquire] : []), ...(release ? [release] : []), late],
  };
}

/** The release that may have ended the hold first. */
function firstRelease(part: readonly Operation[], acquire: Operation): Operation | undefined {
  return part.find(
    one => one.f === 'release' && mayHaveHappened(one) && one.process === acquire.process && one.return > acquire.call,
  );
}
