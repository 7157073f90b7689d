import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { isBugName, storeOf, toyBugs } from '../../../src/stores/toy/bugs.ts';

const folder = fileURLToPath(new URL('../../../src/stores/toy', import.meta.url));
const sources = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter(name => name.endsWith('.ts'))
  .map(name => readFileSync(join(folder, name), 'utf8'))
  .join('\n');

describe('the table of bugs', () => {
  test('contains each promised bug once', () => {
    expect(toyBugs.map(({ workload, name }) => `${storeOf(workload)} ${name}`)).toEqual([
      'raft stale-read',
      'raft lost-write',
      'raft dirty-read',
      'raft split-brain',
      'raft forgetful',
      'raft double-apply',
      'raft cas-race',
      'gossip no-repair',
      'gossip lossy-merge',
      'gossip resurrect',
      'gossip clock-wins',
      'gossip counter-drift',
      'raft cut-log',
      'raft old-snapshot',
      'raft forgotten-vote',
      'raft long-lease',
      'raft half-batch',
      'gossip third-writer',
    ]);
    expect(toyBugs.every(({ name }) => isBugName(name))).toBe(true);
    expect(isBugName('stale-reads')).toBe(false);
  });

  for (const { name } of toyBugs) {
    test(`${name} is one condition in the sources, with a comment that explains it`, () => {
      const switches = sources.split(`bugs.has('${name}')`).length - 1;
      const comments = sources.split(`// BUG ${name}:`).length - 1;
      // double-apply needs two: the leader proposes the request twice, and the state machine does not notice.
      expect([switches, comments]).toEqual([name === 'double-apply' ? 2 : 1, 1]);
    });
  }
});
