import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { parseNemesis } from '../../../src/config/nemesis/parse.ts';
import { faultKind } from '../../../src/fault/kinds/catalogue.ts';
import { LinkTable } from '../../../src/fault/link-table.ts';
import { scheduleOf } from '../../../src/fault/schedule.ts';
import type { LinkRule } from '../../../src/runtime/cluster.ts';
import { linkName } from '../../../src/runtime/link/link-state.ts';
import { FakeClock } from '../../fake-clock.ts';
import { thrownBy } from '../../messages.ts';
import { everything, prepare } from '../prepare.ts';

const nodes = ['n1', 'n2', 'n3'];
const groups = [
  { name: 'front', nodes: ['n1'], clients: true, faults: true },
  { name: 'back', nodes: ['n2', 'n3'], clients: false, faults: true },
  { name: 'spared', nodes: ['n4'], clients: false, faults: false },
];

function planned(step: string) {
  const nemesis = parseNemesis({ text: `hypothesis: a\nsteps: [{for: 1s, fault: ${step}}]`, file: 'a', name: 'a' });
  return scheduleOf(nemesis, { random: Random.fromSeed(1), timeLimitMs: 1_000, nodes, groups })[0]!;
}

test.each([
  ['delay', 'n1>n2 n2>n1 n2>n3 n3>n2'],
  ['delay, peers: n3, port: 2380', 'n2>n3 n3>n2'],
  ['delay, peers: front', 'n1>n2 n2>n1'],
  ['loss, peers: "back:all", direction: in', 'n3>n2'],
  ['loss, peers: "n1,n3", direction: out', 'n2>n1 n2>n3'],
  ['loss, peers: clients, port: 80..90', 'n2>@clients @clients>n2'],
])('%s on n2 affects %s', async (step, expected) => {
  const { kind, parameters } = planned(step);
  const cluster = Object.assign(everything(nodes), { groups });
  let rules: readonly LinkRule[] = [];
  const links = new LinkTable({ ...cluster.network, apply: async given => void (rules = given) });
  await prepare({ cluster, kind, parameters, links }).begin();
  expect(rules.map(linkName).join(' ')).toBe(expected);
  expect(new Set(rules.map(({ port }) => port))).toEqual(new Set([parameters['port']]));
  expect(faultKind(kind).needs(parameters).includes('ports')).toBe(step.includes('port'));
});

test.each([
  ['loss, peers: n9', 'UNKNOWN_TARGET'],
  ['loss, peers: one', 'UNKNOWN_TARGET'],
  ['loss, peers: spared', 'UNKNOWN_TARGET'],
  ['loss, port: 70000', 'INVALID_NEMESIS'],
  ['delay, peers: clients', 'INVALID_NEMESIS'],
])('%s is rejected before the run', (step, code) => {
  expect(thrownBy(() => planned(step))).toMatchObject({ code });
});

test.each([
  ['n2', true],
  ['n3', false],
])('reset-clients repeats on %s until its end, and counts only with a connection', async (node, tookEffect) => {
  const [cluster, clock] = [everything(), new FakeClock()];
  const fault = prepare({ cluster, clock, kind: 'reset-clients', targets: [node], parameters: { everyMs: 100 } });
  await fault.begin();
  await clock.advance(250);
  expect(await fault.effect()).toMatchObject({ tookEffect });
  await fault.end();
  await clock.advance(500);
  expect(cluster.log).toHaveLength(3);
});
