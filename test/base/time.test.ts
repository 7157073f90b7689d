import { getEventListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, test } from 'vitest';
import { withDeadline } from '../../src/base/time.ts';
import { FakeClock } from '../fake-clock.ts';

const forever = (): Promise<never> => new Promise(() => undefined);

describe('a task with a deadline', () => {
  test('is given up at its deadline', async () => {
    const clock = new FakeClock();
    const given = withDeadline({ clock, deadlineMs: 500, what: 'n1' }, forever);
    await expect(clock.run(given)).rejects.toThrowErrorMatchingInlineSnapshot(
      `[DeadlineError: n1: no response within 500 ms]`,
    );
    expect(clock.now()).toBe(500e6);
  });

  test('does not begin when its signal was aborted before', async () => {
    const clock = new FakeClock();
    let hasBegun = false;
    const signal = AbortSignal.abort(new Error('interrupted'));
    const given = withDeadline({ clock, deadlineMs: 500, what: 'n1', signal }, () => {
      hasBegun = true;
      return forever();
    });
    await expect(clock.run(given)).rejects.toThrow('interrupted');
    expect(hasBegun).toBe(false);
  });

  test('is forgotten when it is over, although its signal lasts as long as the run', async () => {
    const run = new AbortController();
    const limit = { clock: new FakeClock(), deadlineMs: 500, what: 'n1', signal: run.signal };
    const answer = new WeakRef(await withDeadline(limit, async () => ({ leads: true })));
    await setImmediate();
    setFlagsFromString('--expose-gc');
    runInNewContext('gc()');
    expect(answer.deref()).toBe(undefined);
    expect(getEventListeners(run.signal, 'abort')).toEqual([]);
  });

  test('ends with its signal, also after another task has let go of that', async () => {
    const run = new AbortController();
    const limit = { clock: new FakeClock(), deadlineMs: 500, what: 'n1', signal: run.signal };
    const waiting = [withDeadline(limit, forever), withDeadline(limit, forever)];
    await withDeadline(limit, async () => null);
    const reason = new Error('interrupted');
    run.abort(reason);
    expect(await Promise.allSettled(waiting)).toEqual(waiting.map(() => ({ status: 'rejected', reason })));
  });

  test('leaves no timer behind, however it ends', async () => {
    const clock = new FakeClock();
    const limit = { clock, deadlineMs: 500, what: 'n1' };
    const stop = new AbortController();
    const interrupted = withDeadline({ ...limit, signal: stop.signal }, forever);
    stop.abort(new Error('interrupted'));
    await expect(interrupted).rejects.toThrow('interrupted');
    const broken = (): never => {
      throw new Error('broken');
    };
    await expect(withDeadline(limit, broken)).rejects.toThrow('broken');
    expect(clock.waiting).toBe(0);
  });
});
