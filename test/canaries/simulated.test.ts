/** Every canary in the simulator, and as a history in Jepsen's form that `ordeal check` must recognise. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { simulate } from 'ordeal/fast-check';
import 'ordeal/vitest';
import { describe, expect, test } from 'vitest';
import { staleOrLost, violations } from '../../src/checker/violations.ts';
import { Workplace } from '../promises/ordeal.ts';
import { Store } from './store/store.mjs';
import { canaries, type Subject, twinsOf } from './table.ts';

const rounds = [0, 1, 2, 3, 4, 5, 6, 7];

/** The requests of one round, and the reads that cover its data. */
const scripts = {
  keys: {
    requests: (key: number) =>
      [
        { f: 'cas', key, value: [null, 1] },
        { f: 'cas', key, value: [1, 2] },
        { f: 'cas', key, value: [1, 3] },
        { f: 'write', key, value: 4 },
      ].flatMap(change => [change, { f: 'read', key }]),
    finalReads: rounds.map(key => ({ f: 'read', key })),
    checkers: ['linearizable', 'convergence', { model: 'cas-register' }],
  },
  deletes: {
    requests: (key: number) => [
      { f: 'write', key, value: 1 },
      { f: 'read', key },
      ...(key % 4 ? [{ f: 'delete', key }] : []),
    ],
    finalReads: rounds.map(key => ({ f: 'read', key })),
    checkers: ['read-back', 'convergence'],
  },
  set: {
    requests: (round: number) => [{ f: 'add', value: round }, { f: 'read' }],
    finalReads: [{ f: 'read' }],
    checkers: ['set', 'convergence'],
  },
  counter: {
    requests: () => [1, 2, 3].flatMap(value => [{ f: 'add', value }, { f: 'read' }]),
    finalReads: [{ f: 'read' }],
    checkers: ['counter', 'convergence'],
  },
  transactions: {
    requests: (round: number) => [{ f: 'txn', value: [0, 1].map(key => ['append', key, round]) }],
    finalReads: [{ f: 'txn', value: [0, 1].map(key => ['r', key, null]) }],
    checkers: ['linearizable', { model: 'list-append' }],
  },
};

/** The register models have no `delete`, so that row has a script and a twin of its own. */
const scriptOf = ({ kind, breaks }) => scripts[breaks === 'delete' ? 'deletes' : kind];
const twins = [...twinsOf(canaries), { ...canaries.find(({ breaks }) => breaks === 'delete'), bug: 'none' }];

function historyOf(subject: Subject) {
  const { requests, finalReads } = scriptOf(subject);
  const operations = rounds.flatMap(round =>
    requests(round).map((request, at) => ({ ...request, atMs: round * 1000 + at * 60, node: `n${1 + (at % 2)}` })),
  );
  const nodes = subject.fault === 'kill' ? ['n1', 'n2'] : ['n2'];
  const faults = subject.fault === 'none' ? [] : [{ kind: subject.fault, nodes, atMs: 1800, forMs: 1000 }];
  return simulate({ seed: 1, nodes: 2, operations, faults, finalReads }, machine => new Store(machine, subject));
}

describe('a simulation', () => {
  test.each(twins)('a correct store of $kind passes with the fault $fault', async twin => {
    expect(await historyOf(twin)).toPassCheckers(...scriptOf(twin).checkers);
  });

  test.each(canaries)('a store that breaks $breaks fails', async canary => {
    const history = await historyOf(canary);
    const expected = [...violations, staleOrLost].filter(({ name }) => canary.findings.includes(name));
    const titles = new RegExp(`^(${expected.map(({ title }) => title).join('|')})\n`);
    expect(history).not.toPassCheckers(...scriptOf(canary).checkers);
    expect(() => expect(history).toPassCheckers(...scriptOf(canary).checkers)).toThrow(titles);
  });
});

/** Keeps only what another tool would record: no header, fault, phase or liveness probe. */
async function imported(subject: Subject) {
  const { operations, phases } = await historyOf(subject);
  const finalsBegin = phases.find(({ name }) => name === 'final-reads').index;
  const events = [...operations].flatMap(({ process, node, f, key, input, output, outcome, call, return: end }) => {
    const common = { process, node, f, key: key ?? undefined, 'final?': call > finalsBegin };
    return [
      { at: call, event: { ...common, type: 'invoke', value: input } },
      { at: end, event: { ...common, type: outcome, value: output ?? input } },
    ];
  });
  using place = new Workplace();
  const lines = events.toSorted((left, right) => left.at - right.at).map(({ event }) => JSON.stringify(event));
  writeFileSync(join(place.out, 'history.jsonl'), `${lines.join('\n')}\n`);
  return await place.ordeal('check', 'history.jsonl', '--json');
}

describe('an imported history', () => {
  test.each(twins)('a correct store of $kind passes with the fault $fault', async twin => {
    const { exit, stdout, stderr } = await imported(twin);
    expect(exit, stdout + stderr).toBe(0);
  });

  // Recovery is shown by ordeal's own probe, so a pass of an imported history does not claim it.
  test.each(canaries.filter(({ breaks }) => breaks !== 'recovery'))(
    'a store that breaks $breaks fails',
    async canary => {
      const { exit, stdout, stderr } = await imported(canary);
      expect(exit, stdout + stderr).toBe(1);
      const found = JSON.parse(stdout).diagnosis.findings.map(({ signature }) => signature.split(':')[0]);
      expect(found).toContainEqual(expect.toBeOneOf(canary.findings));
    },
  );
});
