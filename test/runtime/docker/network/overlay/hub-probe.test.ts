import { describe, expect, test } from 'vitest';
import { counters, n1n2, n1n3, n2n1, World } from './world.ts';

describe('a probe', () => {
  const links = [n1n2, n2n1, n1n3];
  const awake = (...names: readonly string[]): World => {
    const world = new World();
    for (const name of names) world.awake.add(name);
    return world;
  };

  test('tells which links work, and is not counted', async () => {
    const world = awake('n1', 'n2', 'n3');
    world.apply({ ...n1n2, cut: true }, { ...n1n3, loss: 1 }, { ...n2n1, delayMs: 60_000, rateKbit: 0.001 });
    expect(await world.hub.probe(links)).toEqual([false, true, false]);
    world.apply();
    expect(await world.hub.probe(links)).toEqual([true, true, true]);
    expect(links.map(link => world.hub.counters(link))).toEqual(links.map(() => counters({})));
    expect(world.log).toEqual([]);
  });

  test('fails after a second when the node does not answer', async () => {
    const world = awake('n1', 'n3');
    expect(await world.clock.run(world.hub.probe(links))).toEqual([false, false, true]);
    expect(world.clock.now()).toBe(1_000e6);
    expect(world.clock.waiting).toBe(0);
  });

  test('is repeated when a packet is lost', async () => {
    const world = awake('n1', 'n2');
    world.lostAnswers = 2;
    expect(await world.clock.run(world.hub.probe([n1n2]))).toEqual([true]);
    expect(world.clock.now()).toBe(500e6);
  });

  test('does not change the random draws for other packets', async () => {
    const heard = async (probes: number): Promise<string[]> => {
      const world = awake('n1', 'n2');
      world.apply({ ...n1n2, loss: 0.5 });
      await world.hub.probe(Array<typeof n1n2>(probes).fill(n1n2));
      world.say(n1n2, ...[...Array(30).keys()].map(String));
      return world.heard('n2');
    };
    expect(await heard(7)).toEqual(await heard(0));
  });

  test('from the hub finds the nodes whose kernels answer', async () => {
    const world = awake('n1', 'n3');
    expect(await world.clock.run(world.hub.answering())).toEqual(['n1', 'n3']);
  });

  test('of a link that does not exist is refused', async () => {
    await expect(async () => await new World().hub.probe([{ from: 'n1', to: 'n4' }])).rejects.toThrow('no member "n4"');
  });
});
