import { afterEach, describe, expect, test } from 'vitest';
import { type Clock, systemClock } from '../../../../src/base/time.ts';
import { openConnection } from '../../../../src/stores/redis/client/connection.ts';
import { mentioning, rejectionOf, withSnapshot } from '../../../messages.ts';
import { type Script, type ScriptedServer, scriptedServer } from './scripted-server.ts';

const clock = systemClock();
const servers: ScriptedServer[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) await server.stop();
});

async function serve(script: Script): Promise<ScriptedServer> {
  const server = await scriptedServer(script);
  servers.push(server);
  return server;
}

/** A clock that a test advances. */
function handClock(): Clock & { pass(): void } {
  const waiting = new Set<() => void>();
  return {
    now: () => 0,
    schedule(_delayMs, callback) {
      waiting.add(callback);
      return () => waiting.delete(callback);
    },
    pass() {
      for (const callback of waiting) callback();
    },
  };
}

/** The time limit for things that certainly happen. */
const patience = { timeout: 30_000 };

describe('opening a connection', () => {
  test('sends nothing to a server that it reaches directly', async () => {
    const server = await serve({ answer: () => '+PONG' });
    using connection = await openConnection({ endpoint: server.endpoint, clock });
    expect(await connection.ask(['ECHO', 'x'])).toBe('PONG');
    expect(server.heard).toEqual(['1 ECHO x']);
  });

  test('names the address that refused it', async () => {
    const server = await serve({ answer: () => '+PONG' });
    await server.stop();
    const refused = openConnection({ endpoint: server.endpoint, clock });
    await expect(refused).rejects.toThrow(`connect ECONNREFUSED 127.0.0.1:${server.endpoint.port}`);
  });

  test('behind a proxy, waits for any answer, even that the server is loading', async () => {
    const pings = ['+PONG', '-LOADING wait'];
    const server = await serve({
      answer: ([name]) => (name === 'PING' ? pings.shift() : '+OK') ?? 'hang',
      proxied: true,
    });
    for (const _ of [1, 2]) {
      using connection = await openConnection({ endpoint: server.endpoint, clock });
      expect(await connection.ask(['SET', 'a', 'b'])).toBe('OK');
    }
    expect(server.heard).toEqual(['1 PING', '1 SET a b', '2 PING', '2 SET a b']);
  });

  test.each([['close'], ['reset']] as const)(
    'behind a proxy, %s before the first answer means that nothing was sent',
    async deed => {
      const server = await serve({ answer: () => deed, proxied: true });
      await expect(openConnection({ endpoint: server.endpoint, clock })).rejects.toThrowErrorMatchingSnapshot();
    },
  );

  test('behind a proxy without an answer, fails at its deadline and closes the connection', async () => {
    const server = await serve({ answer: () => 'hang', proxied: true });
    const hands = handClock();
    const late = openConnection({ endpoint: server.endpoint, clock: hands, deadlineMs: 400 });
    const verdict = expect(late).rejects.toMatchObject({
      name: 'DeadlineError',
      message: mentioning(`127.0.0.1:${server.endpoint.port}`, '400 ms'),
    });
    await expect.poll(() => server.heard.length, patience).toBe(1);
    hands.pass();
    await verdict;
    await server.hungUp();
  });

  test('stops when the signal is aborted', async () => {
    const server = await serve({ answer: () => '+PONG' });
    const signal = AbortSignal.abort(new Error('the run was ended'));
    const given = openConnection({ endpoint: server.endpoint, clock, signal });
    await expect(given).rejects.toThrow('the run was ended');
  });
});

describe('a connection', () => {
  test('fails when the server greets it with an error', async () => {
    const server = await serve({ answer: () => 'hang', greeting: '-ERR max number of clients reached' });
    using connection = await openConnection({ endpoint: server.endpoint, clock });
    await expect.poll(() => connection.ended, patience).toBe(true);
    expect(withSnapshot(await rejectionOf(connection.ask(['PING'])), 'message')).toMatchObject({
      name: 'DefiniteError',
    });
  });

  test('ends when the server sends an unexpected reply', async () => {
    const server = await serve({ answer: () => '+OK\r\n+AGAIN\r\n' });
    using connection = await openConnection({ endpoint: server.endpoint, clock });
    expect(await connection.ask(['PING'])).toBe('OK');
    expect(withSnapshot(await rejectionOf(connection.ask(['PING'])), 'message')).toMatchObject({
      name: 'DefiniteError',
    });
  });

  test('fails its open request when it is closed', async () => {
    const server = await serve({ answer: () => 'hang' });
    const connection = await openConnection({ endpoint: server.endpoint, clock });
    const asked = connection.ask(['PING']);
    const verdict = expect(asked).rejects.toThrow(new Error('closed by the client'));
    connection[Symbol.dispose]();
    await verdict;
    expect(withSnapshot(await rejectionOf(connection.ask(['PING'])), 'message')).toMatchObject({
      name: 'DefiniteError',
    });
  });
});
