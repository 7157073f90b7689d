import { describe, expect, test } from 'vitest';
import { overwritten } from '../../src/workloads/lww-map/checker.ts';
import { textsIn, withFields } from '../checked-text.ts';
import { Story, type Told } from '../checker/story.ts';
import { explanations, shortVerdict, verdictOf } from '../checker/verdicts.ts';

class Register extends Story {
  constructor() {
    super('lww-map');
  }

  put(node: string, input: number, told: Told = {}): this {
    return this.run(node, 'put', { key: 'x', input, ...told });
  }

  remove(node: string, told: Told = {}): this {
    return this.run(node, 'remove', { key: 'x', ...told });
  }

  get(node: string, output: number | null): this {
    return this.run(node, 'get', { key: 'x', output });
  }

  during(kind: string, node: string): this {
    return this.endFault(this.beginFault(kind, [node]));
  }
}

describe('a value that a node knew and has overwritten', () => {
  test('is valid when it never comes back', () => {
    const story = new Register()
      .put('n1', 1)
      .put('n1', 2)
      .get('n1', 2)
      .remove('n1')
      .get('n1', null)
      .put('n1', 3)
      .get('n1', 3);
    const result = verdictOf(overwritten, story.history());
    expect(result).toEqual({
      checker: 'overwritten',
      validity: 'valid',
      summary: expect.any(String),
      stats: { gets: 3, overwrites: 2, keys: 1 },
    });
    expect(result.summary).toMatchInlineSnapshot(`"2 overwritten values, none of which came back"`);
  });

  test('resurrected: known from a get, removed, and back', () => {
    const story = new Register().put('n1', 5).get('n2', 5).remove('n2').get('n2', 5);
    const result = verdictOf(overwritten, story.history());
    expect(result).toMatchObject({
      validity: 'invalid',
      anomalies: [{ kind: 'resurrected', key: 'x', signature: 'overwritten:resurrected', operations: [0, 1, 2, 3] }],
    });
    expect(textsIn(result, 'summary', 'explanation')).toMatchInlineSnapshot(`
      [
        "1 resurrected value",
        "n2 (#1) responded to get x with 5, so n2 knew it. Then remove on key x (#2) was acknowledged by n2 at 0.500 s, so the value is gone. But n2 (#3), which began later, responded to get x with 5 again.",
      ]
    `);
  });

  test('dropped-newer-write: put, overwritten, and back in the final read', () => {
    const story = new Register().put('n1', 1).put('n1', 2).phase('final-reads');
    expect(
      explanations(overwritten, story.get('n1', 1).history(), {
        anomalies: [{ kind: 'dropped-newer-write', operations: [0, 1, 2] }],
      }),
    ).toMatchInlineSnapshot(`
      [
        "put 1 on key x (#0) was acknowledged by n1 at 0.100 s. Then put 2 on key x (#1) was acknowledged by n1 at 0.300 s, so the newer value counts. But n1 (#2), which began later, responded to get x with 1 again.",
      ]
    `);
  });

  test('the last writer of another node may win over both', () => {
    expect(
      shortVerdict(overwritten, new Register().put('n1', 1).put('n2', 9).put('n1', 2).get('n1', 9).history()),
    ).toBe('valid');
  });

  test('another node may still return it, which convergence judges', () => {
    expect(shortVerdict(overwritten, new Register().put('n1', 1).put('n1', 2).get('n2', 1).history())).toBe('valid');
  });

  test('a value of another node that this node did not know may win', () => {
    expect(shortVerdict(overwritten, new Register().put('n2', 1).put('n1', 2).get('n1', 1).history())).toBe('valid');
  });

  test('concurrent operations prove nothing', () => {
    const overlapsKnowing = new Register();
    const put = overlapsKnowing.begin('n1', 'put', { key: 'x', input: 1 });
    overlapsKnowing.put('n1', 2).end(put);
    expect(shortVerdict(overwritten, overlapsKnowing.get('n1', 1).history())).toBe('valid');
    const overlapsGet = new Register().put('n1', 1);
    const remove = overlapsGet.begin('n1', 'remove', { key: 'x' });
    expect(shortVerdict(overwritten, overlapsGet.get('n1', 1).end(remove).history())).toBe('valid');
    const asked = new Register().put('n1', 1);
    const get = asked.begin('n1', 'get', { key: 'x' });
    expect(shortVerdict(overwritten, asked.remove('n1').end(get, { output: 1 }).history())).toBe('valid');
  });

  test('a change of unknown outcome, or one that failed, overwrites nothing', () => {
    for (const outcome of ['info', 'fail'] as const) {
      const story = new Register().put('n1', 1).put('n1', 2, { outcome }).remove('n1', { outcome });
      expect(shortVerdict(overwritten, story.get('n1', 1).history())).toBe('valid');
    }
  });

  test('a value of unknown outcome counts once it was seen', () => {
    const story = new Register().put('n1', 1, { outcome: 'info' }).get('n2', 1).put('n2', 2).get('n2', 1);
    expect(shortVerdict(overwritten, story.history())).toBe('dropped-newer-write');
  });

  test('a value that was put twice may come back', () => {
    const story = new Register().put('n1', 1).remove('n1').put('n2', 1, { outcome: 'info' }).get('n1', 1);
    expect(shortVerdict(overwritten, story.history())).toBe('valid');
  });

  test('a kill does not excuse forgetting what was acknowledged', () => {
    const after = new Register()
      .get('n1', null)
      .put('n2', 1)
      .get('n1', 1)
      .remove('n1')
      .during('kill', 'n1')
      .get('n1', 1);
    expect(shortVerdict(overwritten, after.history())).toBe('resurrected');
    const own = new Register().put('n1', 1).during('kill', 'n1').remove('n1').get('n1', 1);
    expect(shortVerdict(overwritten, own.history())).toBe('resurrected');
  });

  test('a kill may make a node forget what it only knew from others', () => {
    const killed = () => new Register().put('n2', 1).get('n1', 1).during('kill', 'n1');
    expect(shortVerdict(overwritten, killed().remove('n1').get('n1', 1).history())).toBe('valid');
    expect(shortVerdict(overwritten, killed().get('n1', 1).remove('n1').get('n1', 1).history())).toBe('resurrected');
    const other = new Register().put('n2', 1).get('n1', 1).during('kill', 'n2').remove('n1').get('n1', 1);
    expect(shortVerdict(overwritten, other.history())).toBe('resurrected');
    const paused = new Register().put('n2', 1).get('n1', 1).during('pause', 'n1').remove('n1').get('n1', 1);
    expect(shortVerdict(overwritten, paused.history())).toBe('resurrected');
  });

  test('only the loss of the disk may make a node forget what it acknowledged', () => {
    const lostDisk = (fault: string) => new Register().put('n1', 1).during(fault, 'n1').remove('n1').get('n1', 1);
    expect(shortVerdict(overwritten, lostDisk('wipe').history())).toBe('valid');
    expect(shortVerdict(overwritten, lostDisk('terminate').history())).toBe('resurrected');
    expect(shortVerdict(overwritten, lostDisk('a kind of an older history').history())).toBe('valid');
  });

  test('is explained with the last change that should have replaced it', () => {
    const put = new Register().put('n1', 1).put('n1', 2).remove('n1').get('n1', 1);
    expect(shortVerdict(overwritten, put.history())).toBe('resurrected');
    const removed = new Register().put('n1', 1).remove('n1').put('n1', 2).get('n1', 1);
    expect(shortVerdict(overwritten, removed.history())).toBe('dropped-newer-write');
  });

  test('is reported once for each node, however often it is shown', () => {
    const story = new Register()
      .put('n1', 1)
      .put('n1', 2)
      .get('n1', 1)
      .get('n1', 1)
      .get('n2', 1)
      .remove('n2')
      .get('n2', 1);
    expect(
      withFields(verdictOf(overwritten, story.history()), {
        anomalies: [{ kind: 'resurrected' }, { kind: 'dropped-newer-write' }],
      }).summary,
    ).toMatchInlineSnapshot(`"1 resurrected value and 1 dropped newer write"`);
  });

  test('keys are independent', () => {
    const story = new Register().put('n1', 1).run('n1', 'remove', { key: 'y' }).get('n1', 1);
    expect(shortVerdict(overwritten, story.history())).toBe('valid');
  });
});

describe('values that appear', () => {
  test('a phantom was never put, was put later, or its put failed', () => {
    const story = new Register().get('n1', 7).get('n1', 8).put('n2', 8).put('n3', 9, { outcome: 'fail' }).get('n2', 9);
    expect(
      explanations(overwritten, story.history(), {
        anomalies: [
          { kind: 'phantom-value', operations: [0] },
          { kind: 'phantom-value', operations: [1, 2] },
          { kind: 'phantom-value', operations: [4, 3] },
        ],
      }),
    ).toMatchInlineSnapshot(`
      [
        "n1 (#0) responded to get x with 7, which was never put there.",
        "n1 (#1) responded to get x with 8, but it was not put before put 8 on key x (#2), which began later.",
        "n2 (#4) responded to get x with 9, but put 9 on key x (#3) failed: it certainly did not take effect.",
      ]
    `);
  });

  test('without an answered get the result is unknown', () => {
    expect(
      explanations(overwritten, new Register().put('n1', 1).history(), { validity: 'unknown', reason: 'no-data' }),
    ).toMatchInlineSnapshot(`
      [
        "no get succeeded",
      ]
    `);
  });
});
