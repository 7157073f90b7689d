/** Client programs that keep the rules pass `ordeal client`, and each broken rule is called by its name. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { systemClock } from '../../../src/base/time.ts';
import { type Judgement, judgeProgram } from '../../../src/client/conformance/promises.ts';
import { ReferenceStore } from '../../../src/client/conformance/reference-store.ts';
import type { TrialOptions } from '../../../src/client/conformance/session.ts';
import { tryProgram } from '../../../src/client/conformance/trials.ts';
import { LocalClientProcesses } from '../../../src/runtime/processes/client-processes.ts';
import { scratchDirectory } from '../../history/files.ts';
import { binaryStore } from './binary-store.ts';

const example = readFileSync(new URL('../../../examples/clients/client.py', import.meta.url), 'utf8');
const binaryClient = fileURLToPath(new URL('binary-client.py', import.meta.url));

async function judged(
  command: readonly string[],
  endpoints: TrialOptions['endpoints'] = null,
): Promise<readonly Judgement[]> {
  const clock = systemClock();
  await using processes = new LocalClientProcesses(clock, scratchDirectory(), 2_000);
  const { signal } = new AbortController();
  return judgeProgram(
    await tryProgram({ program: { command }, processes, workload: 'lin-kv', endpoints, clock, signal }),
  );
}

/** The example in Python, in which one text is replaced by another. */
function withBug(text: string, replacement: string): readonly string[] {
  expect(example).toContain(text);
  const path = join(scratchDirectory(), 'client.py');
  writeFileSync(path, example.replace(text, replacement));
  return ['python3', path];
}

function inState(state: Judgement['state'], judgements: readonly Judgement[]): readonly string[] {
  return judgements.filter(judgement => judgement.state === state).map(({ promise }) => promise);
}

const put = '        status, _ = ask("PUT", path, {"value": value})\n';
const say = '    print(json.dumps(answer), flush=True)\n';
const doubt = '"fail" if message["f"] == "read" else "info"';

describe('with the store of ordeal', () => {
  test.each<[string, string, string, readonly string[]]>([
    ['logs on standard output', put, `        print("writing")\n${put}`, ['standard output contains only responses']],
    [
      'logs before it is ready',
      'import sys\n',
      'import sys\nprint("hi")\n',
      ['standard output contains only responses'],
    ],
    [
      'answers twice',
      say,
      say + say.replace('answer)', '{**answer, "type": "ok"})'),
      ['each operation gets one response, with its id'],
    ],
    ['never says ready', say, '', ['it reports ready within 5 s']],
    ['crashes', put, '        raise ValueError\n', ['each operation gets one response, with its id']],
    [
      'returns text for a number',
      'found["value"]',
      'str(found["value"])',
      ['a read returns the stored value, and null for a missing key'],
    ],
    [
      'takes a refusal for an empty key',
      'if status == 404',
      'if status != 200',
      ['a read returns the stored value, and null for a missing key'],
    ],
    [
      'does not say that a cas was refused',
      ', "value": "refused"',
      '',
      ['a refused cas is fail, with the value "refused"'],
    ],
    [
      'says ok before the store has answered',
      put,
      `        import threading
        sending = threading.Thread(target=ask, args=("PUT", path, {"value": value}))
        sending.start()
        sending.join(0.5)
        status = 204
`,
      ['it reports ok only after the store has responded', 'it reports ok only if the operation took effect'],
    ],
    [
      'takes every error for a fail',
      '"info")',
      '"fail")',
      ['it reports fail only if the operation did not take effect'],
    ],
    ['says fail after a cut', doubt, '"fail"', ['it reports info if the connection drops during a request']],
    [
      'repeats a request',
      put,
      `        try:
            status, _ = ask("PUT", path, {"value": value})
        except ConnectionResetError:
            status, _ = ask("PUT", path, {"value": value})
`,
      ['no request is retried'],
    ],
    [
      'goes on when its input ends',
      'for line in sys.stdin:',
      'import atexit, time\natexit.register(time.sleep, 30)\nfor line in sys.stdin:',
      ['it exits when its input ends'],
    ],
  ])('a program that %s is caught', async (_, text, replacement, broken) => {
    expect(inState('broken', await judged(withBug(text, replacement)))).toEqual(broken);
  });
});

describe('with a store of the user', () => {
  test('a program that says fail after a cut is caught, and nothing else stays open', async () => {
    using store = await ReferenceStore.listen(() => undefined);
    const judgements = await judged(withBug(doubt, '"fail"'), { 8080: store.address });
    const broken = ['it reports info if the connection drops during a request'];
    expect([inState('broken', judgements), inState('unproven', judgements)]).toEqual([broken, []]);
  });

  test('a program that finds the store by itself is caught: it would always ask the same node', async () => {
    using store = await ReferenceStore.listen(() => undefined);
    const { host, port } = store.address;
    const program = withBug('message["endpoints"]["8080"]', `"${host}:${port}"`);
    const broken = ['it connects to the endpoints given in hello'];
    expect(inState('broken', await judged(program, { 8080: store.address }))).toEqual(broken);
  });

  test.each([
    ['that is right', 'careful', [], ['no request is retried']],
    [
      'that says fail after a cut',
      'careless',
      ['it reports info if the connection drops during a request'],
      ['no request is retried'],
    ],
    [
      'that is cut before it can ask',
      'greeted',
      [],
      ['it reports info if the connection drops during a request', 'no request is retried'],
    ],
  ])('of a program %s, only what can be seen in a binary protocol is judged', async (_, mode, broken, unproven) => {
    await using store = await binaryStore(mode === 'greeted' ? '!' : '');
    const judgements = await judged(['python3', binaryClient, mode], { 7000: store.address });
    expect([inState('broken', judgements), inState('unproven', judgements)]).toEqual([broken, unproven]);
  });
});
