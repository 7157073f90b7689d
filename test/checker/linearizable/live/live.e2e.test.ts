/** The live check with real worker threads. They run the compiled code, so `npm run build` comes first. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { sleep, systemClock } from '../../../../src/base/time.ts';
import { LiveCheck, type LiveOptions } from '../../../../src/checker/linearizable/live/live.ts';
import type { Alarm } from '../../../../src/checker/linearizable/live/stream.ts';
import { encodeEvent } from '../../../../src/history/record/codec.ts';
import { Recorder } from '../../../../src/history/record/recorder.ts';
import { withLength } from '../../../checked-text.ts';
import { FakeClock } from '../../../fake-clock.ts';
import { testHeader } from '../../../history/build.ts';
import { read, write, written } from '../operations.ts';
import { eventsOf } from './events.ts';

const directory = mkdtempSync(join(tmpdir(), 'ordeal-live-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const faulty = fileURLToPath(new URL('./faulty-live-worker.mjs', import.meta.url));

interface Heard {
  readonly live: LiveCheck;
  readonly alarms: Alarm[];
  readonly limits: string[];
  /** Resolves at the first alarm or limit. */
  readonly word: Promise<void>;
}

function listen(options: Partial<LiveOptions> & Pick<LiveOptions, 'model'>): Heard {
  const alarms: Alarm[] = [];
  const limits: string[] = [];
  let said = () => {};
  const word = new Promise<void>(resolve => {
    said = resolve;
  });
  const live = new LiveCheck({
    clock: systemClock(),
    onAlarm(alarm) {
      alarms.push(alarm);
      said();
    },
    onLimit(sentence) {
      limits.push(sentence);
      said();
    },
    ...options,
  });
  return { live, alarms, limits, word };
}

const stale = eventsOf(written([write(1, 0, 1), read(1, 2, 3), read(null, 4, 5)]));

describe('the live check', () => {
  test('raises one alarm within a second, with all that a person needs to know', async () => {
    const clock = new FakeClock();
    const { live, alarms, limits, word } = listen({ model: 'register', clock });
    await using _ = live;
    for (const event of stale.slice(0, 4)) live.add(encodeEvent(event));
    await clock.advance(1_000);
    for (const event of stale.slice(4)) live.add(encodeEvent(event));
    await clock.advance(999);
    await word;
    live.add(stale.map(encodeEvent).join(''));
    await clock.advance(999);
    await sleep(systemClock(), 200);
    expect(alarms.map(({ index, key, description, isFirst }) => ({ index, key, description, isFirst }))).toEqual([
      { index: 5, key: null, description: 'read -> null', isFirst: true },
    ]);
    expect(limits).toEqual([]);
  });

  test('reads the lines that a recorder writes', async () => {
    const { live, alarms, word } = listen({ model: 'register' });
    await using _ = live;
    const path = join(directory, 'history.jsonl');
    let lines = '';
    const recorder = Recorder.create({
      path,
      header: testHeader(),
      clock: systemClock(),
      onLines(text) {
        lines += text;
        live.add(text);
      },
    });
    recorder.phase('main');
    recorder.invoke({ process: 3, node: 'n1', f: 'write', key: 'x', value: 'é' });
    recorder.complete(3, { type: 'ok' });
    recorder.invoke({ process: 4, node: 'n2', f: 'read', key: 'x', value: null });
    recorder.complete(4, { type: 'ok', value: 'e' });
    await word;
    recorder.close();
    expect(alarms).toMatchObject([{ key: 'x', index: 4, operation: { id: 1, process: 4, node: 'n2' } }]);
    const file = readFileSync(path, 'utf8');
    expect(lines).toBe(file.slice(0, file.lastIndexOf('{"events"')));
  });

  test('says in one sentence what it cannot check', async () => {
    const { live, alarms, limits, word } = listen({ model: 'register' });
    await using _ = live;
    for (const event of eventsOf(written([{ f: 'increment', at: [0, 1] }]))) live.add(encodeEvent(event));
    await word;
    expect(alarms).toEqual([]);
    expect(withLength(limits, 1)).toMatchInlineSnapshot(`
      [
        "the live check is incomplete: the model register does not support the operation "increment"",
      ]
    `);
  });

  test.each(['throws', 'exits', 'leaks'])(
    'stops with a reason, and does not disturb the run, when its worker %s',
    async model => {
      const { live, alarms, limits, word } = listen({ model, entry: faulty, memoryMb: 32 });
      await using _ = live;
      live.add(encodeEvent(stale[0]!));
      await word;
      live.add(encodeEvent(stale[1]!));
      await sleep(systemClock(), 100);
      expect(alarms).toEqual([]);
      expect(withLength(limits, 1)).toMatchSnapshot();
    },
  );

  test('is given up when its worker does not answer', async () => {
    let now = 0;
    const clock = {
      now: () => now,
      schedule: (_: number, callback: () => void) => (queueMicrotask(callback), () => {}),
    };
    const { live, limits } = listen({ model: 'hangs', entry: faulty, clock });
    await using _ = live;
    for (now = 0; now <= 11e9; now += 1e9) {
      live.add(encodeEvent(stale[0]!));
      await Promise.resolve();
    }
    expect(withLength(limits, 1)).toMatchInlineSnapshot(`
      [
        "the live check has stopped, and the run continues without it: it could not keep up",
      ]
    `);
  });

  test('reports nothing once it is disposed', async () => {
    const { live, alarms, limits } = listen({ model: 'register' });
    live.add(stale.map(encodeEvent).join(''));
    await live[Symbol.asyncDispose]();
    await sleep(systemClock(), 100);
    expect([alarms, limits]).toEqual([[], []]);
  });
});
