/** Eventually consistent stores in simulated time: conflicts, late agreement, and agreement that does not last. */
import { expect, test } from 'vitest';
import { conflictsWithDeletes } from '../../src/workloads/catalogue.ts';
import { runStore } from './run-store.ts';
import { except, healthy, type Store } from './stores.ts';

interface Version {
  readonly node: string;
  readonly value: unknown;
  readonly writtenMs: number;
  /** One more than that of the version which it replaced. */
  readonly depth: number;
}

/** Gets the versions of a key in the order of their arrival. */
type Merge = (arrived: Version[]) => Version | undefined;
const greatest =
  (rank: (version: Version) => number): Merge =>
  arrived =>
    arrived.toSorted((one, other) => rank(one) - rank(other) || one.node.localeCompare(other.node)).at(-1);
const byTime = greatest(({ writtenMs }) => writtenMs);
const byDepth = greatest(({ depth }) => depth);

/** Writes reach the other nodes after 200 ms, or at `lateMs` if they were made in the second half of the workload. */
function replicated(merge: Merge, lateMs = 0): Store {
  return () => {
    const keys = new Map<unknown, Version[]>();
    return ({ node, nowMs, invocation: { f, key, value } }) => {
      const arrival = ({ node: origin, writtenMs }: Version) =>
        origin === node ? writtenMs : Math.max(writtenMs + 200, writtenMs > 1_000 ? lateMs : 0);
      const all = keys.get(key) ?? [];
      const current = merge(
        all.filter(each => arrival(each) <= nowMs).toSorted((one, other) => arrival(one) - arrival(other)),
      );
      if (f === 'read' || f === 'get') return { type: 'ok', value: current?.value ?? null };
      keys.set(key, [...all, { node, value, writtenMs: nowMs, depth: (current?.depth ?? 0) + 1 }]);
      return { type: 'ok' };
    };
  };
}

const eventual = { consistency: 'eventual', timeLimit: '2s', convergeWithin: '1s' };
const resultOf = ({ judgement }, name: string) => judgement.results.find(({ checker }) => checker === name);
const finalReadsMs = ({ judgement: { phases } }) => {
  const at = phases.findIndex(({ name }) => name === 'final-reads');
  return (phases[at + 1].time - phases[at].time) / 1e6;
};

test.each<[string, Merge, string, string[]]>([
  ['the latest write', byTime, 'eventual', []],
  ['the latest write', byTime, 'last-write-wins', []],
  ['the longest branch', byDepth, 'eventual', []],
  ['the longest branch', byDepth, 'last-write-wins', ['lost-write']],
  ['the last to arrive', arrived => arrived.at(-1), 'eventual', ['not-converged']],
  ['the first write', greatest(({ writtenMs }) => -writtenMs), 'eventual', ['lost-write']],
  ['the greatest value', greatest(({ value }) => Number(value)), 'eventual', ['lost-write']],
])('%s wins (%#)', async (_, merge, consistency, violations) => {
  const run = await runStore(replicated(merge), { ...eventual, consistency });
  expect(run).toMatchObject({ verdict: violations.length === 0 ? 'pass' : 'fail', violations });
  if (violations.length === 0) expect(resultOf(run, consistency).stats.conflicts).toBeGreaterThan(5);
});

test.each([1, 2, 3, 4, 5])('equal timestamps need a tie-break (seed %i)', async seed => {
  const firstOfEquals: Merge = arrived => arrived.toSorted((one, other) => other.writtenMs - one.writtenMs)[0];
  const options = { ...eventual, consistency: 'last-write-wins', seed: String(seed), stableFor: '0s' };
  expect((await runStore(replicated(firstOfEquals), options)).violations).toEqual(['not-converged']);
  expect((await runStore(replicated(byTime), options)).verdict).toBe('pass');
});

test.each(['write', 'delete'].flatMap(f => [1, 2, 3].map(seed => [f, String(seed)])))(
  'a lost %s of a key that is three seconds old is found (seed %s)',
  async (lost, seed) => {
    const store: Store = reference => {
      const createdMs = new Map<unknown, number>();
      return except(({ nowMs, phase, writes, invocation: { f, key } }) => {
        if (writes && !createdMs.has(key)) createdMs.set(key, nowMs);
        return phase === 'main' && f === lost && nowMs - createdMs.get(key) > 3_000 ? { type: 'ok' } : undefined;
      })(reference);
    };
    const options = { ...eventual, workload: conflictsWithDeletes, seed, rate: 200, timeLimit: '8s', stableFor: '0s' };
    expect((await runStore(store, options)).violations).toEqual(['lost-write']);
    expect((await runStore(healthy, options)).verdict).toBe('pass');
  },
);

test('a single copy passes, and no conflict is counted', async () => {
  const run = await runStore(healthy, eventual);
  expect([run.verdict, resultOf(run, 'eventual').stats.conflicts]).toEqual(['pass', 0]);
});

test('a late store passes unless the user set a deadline, which the failure names', async () => {
  const late = await runStore(replicated(byTime, 37_000), { ...eventual, convergeWithin: undefined });
  expect(late.verdict).toBe('pass');
  expect(resultOf(late, 'convergence').stats.convergedMs).toBeGreaterThan(33_000);
  const limited = await runStore(replicated(byTime, 37_000), { ...eventual, convergeWithin: '10s' });
  expect(resultOf(limited, 'convergence').anomalies[0].explanation).toMatch(/deadline was 10 ?s.*converge-within/);
});

test('a store that never converges is watched for a bounded time', async () => {
  const run = await runStore(
    replicated(arrived => arrived.at(-1)),
    { ...eventual, convergeWithin: undefined },
  );
  expect([run.violations, Math.round(finalReadsMs(run) / 10_000)]).toEqual([['not-converged'], 6]);
});

const forgetsWhen = (isGone: (nowMs: number) => boolean, nodes = ['n2']) =>
  except(({ node, nowMs, writes, phase }) =>
    phase === 'final-reads' && !writes && nodes.includes(node) && isGone(nowMs)
      ? { type: 'ok', value: null }
      : undefined,
  );

test.each<[string, Store, object, string[]]>([
  ['a timer empties one replica', forgetsWhen(ms => ms > 7_000), {}, ['not-converged']],
  ['a timer empties all', forgetsWhen(ms => ms > 7_000, ['n1', 'n2', 'n3']), {}, ['lost-write']],
  ['a slow timer empties one', forgetsWhen(ms => ms > 50_000), { stableFor: '1m' }, ['not-converged']],
  ['one keeps flapping', forgetsWhen(ms => ms % 4_000 < 1_000), { convergeWithin: '10s' }, ['not-converged']],
  ['one differs again before the deadline', forgetsWhen(ms => ms > 4_000 && ms < 6_000), { convergeWithin: '10s' }, []],
  [
    'an undeclared store lags, agrees and diverges',
    forgetsWhen(ms => ms < 5_000 || ms > 9_000),
    { consistency: undefined, workload: 'write-once', convergeWithin: '10s' },
    ['not-converged'],
  ],
])('agreement must last: %s', async (_, store, options, violations) => {
  expect((await runStore(store, { ...eventual, ...options })).violations).toEqual(violations);
});

test.each(['lin-kv', 'g-set', 'write-once'])('%s reads a linearizable store only once', async workload => {
  const run = await runStore(healthy, { workload, convergeWithin: undefined });
  expect(run.verdict).toBe('pass');
  expect(finalReadsMs(run)).toBeLessThan(250);
});

const earlierPlan = { planFields: { keyAgeMs: undefined } };

test('conflicts reads back every key, however many nodes there are', async () => {
  const run = await runStore(healthy, { ...eventual, nodes: 9, rate: 2_500, stableFor: '0s' });
  expect([run.verdict, resultOf(run, 'eventual').stats.keys > 300]).toEqual(['pass', true]);
  expect(resultOf(run, 'eventual').summary).toMatch(/^[\d,]+ keys read back/);
});

test('a run reads back every key while that costs less than half of its operations', async () => {
  const run = await runStore(healthy, { ...eventual, ...earlierPlan, rate: 2_500, stableFor: '0s' });
  expect([run.verdict, resultOf(run, 'eventual').stats.keys > 300]).toEqual(['pass', true]);
  expect(resultOf(run, 'eventual').summary).toMatch(/^[\d,]+ keys read back/);
});

test('a run with more keys than its final reads cover still passes', async () => {
  const run = await runStore(healthy, { ...eventual, ...earlierPlan, nodes: 9, rate: 2_500, stableFor: '0s' });
  expect([run.verdict, resultOf(run, 'eventual').stats.keys <= 300]).toEqual(['pass', true]);
  expect(resultOf(run, 'eventual').summary).toMatch(/^\d+ of /);
});
