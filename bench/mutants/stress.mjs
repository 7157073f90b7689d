/**
 * A cheap test of whether a mutant can do harm. Most cannot, and each of those would use up the whole budget of every contender.
 *
 * It shares no code with audits: nodes are called directly, under far denser faults. How it can mislead: it drops the mutants that
 * random faults rarely reveal, which favours the swarm.
 */
import { canonicalJson } from '../../build/base/canonical-json.js';
import { Random } from '../../build/base/random.js';
import { sum } from '../../build/base/sum.js';
import { SimulatedNode } from './node.mjs';
import { VirtualTime } from './virtual-time.mjs';

const names = ['n1', 'n2', 'n3'];
const stepMs = 40;
const stepsPerRound = 300;

/** `step` sends requests. `isComplete` tells whether a final replica has everything that was acknowledged. */
const workloads = {
  'lin-kv'({ ask, expect }) {
    const written = [];
    const step = key => {
      const last = written.at(-1);
      if (last && key % 2 === 0) return ask({ type: 'read', key: last }, ({ value }) => expect(value === last));
      return ask({ type: 'cas', key, from: null, to: key }, ({ type }) =>
        expect(type === 'cas_ok' && written.push(key)),
      );
    };
    return {
      step,
      isComplete: state => written.some(key => key > stepsPerRound) && written.every(key => key in state),
    };
  },
  'g-set'({ ask }) {
    const added = [];
    const step = element => ask({ type: 'add', element }, () => added.push(element));
    return { step, isComplete: state => added.every(element => element in state) };
  },
  'pn-counter'({ ask }) {
    let total = 0;
    const step = count => ask({ type: 'add', delta: (count % 7) - 3 }, () => (total += (count % 7) - 3));
    return { step, isComplete: state => sum(Object.values(state)) === total };
  },
  'lww-map'({ ask, expect }) {
    const step = count => {
      const [key, value] = [count >> 3, count % 5 === 0 ? null : count];
      const readBack = (_, node) => ask({ type: 'get', key }, reply => expect(reply.value === value), node);
      ask(value === null ? { type: 'remove', key } : { type: 'put', key, value }, readBack);
    };
    return { step, isComplete: () => true };
  },
};
const rounds = { raft: { own: ['lin-kv'], count: 12 }, gossip: { own: ['g-set', 'pn-counter', 'lww-map'], count: 6 } };

export function failsOnlyUnderFaults({ store, code }) {
  const { own, count } = rounds[store];
  const fails = (seed, hasFaults) => !survives({ store, code, workload: own[seed % own.length], seed, hasFaults });
  return (
    !own.some((_, seed) => fails(seed, false)) && Array.from({ length: count }).some((_, seed) => fails(seed, true))
  );
}

function survives({ hasFaults, seed, ...options }) {
  const [time, random] = [new VirtualTime(), Random.fromSeed(seed)];
  let isSound = true;
  const expect = condition => (isSound &&= Boolean(condition));
  const cluster = startCluster({ ...options, random, clock: time.clock(), onCrash: () => expect(false) });
  const { step, isComplete } = workloads[options.workload]({ ask: cluster.ask, expect });
  for (let count = 1; count <= (hasFaults ? stepsPerRound : 50); count++) {
    if (hasFaults && count > 15 && random.chance(0.08)) disturb(cluster, random);
    step(count);
    time.skip(stepMs);
    if (!isSound) return false;
  }
  heal(cluster);
  time.skip(3_000);
  step(stepsPerRound + 1);
  time.skip(1_000);
  const states = [];
  for (const name of names) cluster.ask({ type: 'replica' }, ({ state }) => states.push(state), name);
  const agree =
    states.length === names.length &&
    states.every(Boolean) &&
    new Set(states.map(state => canonicalJson(state))).size === 1;
  return isSound && agree && isComplete(states[0]);
}

function startCluster({ workload, ...options }) {
  const { random, clock } = options;
  const network = { isolated: null, isUnreliable: false };
  const callbacks = [];
  const send = message => {
    const { src, dest, body } = message;
    const isUnavailable = body.code === 11;
    if (!(dest in nodes)) return isUnavailable || callbacks[body.in_reply_to - 1]?.(body, src);
    const copies = [src, dest].includes(network.isolated) ? 0 : network.isUnreliable ? random.integer(0, 2) : 1;
    for (let copy = 0; copy < copies; copy++)
      clock.schedule(random.integer(1, network.isUnreliable ? 200 : 5), () => nodes[dest].receive(message));
    return undefined;
  };
  const shared = { ...options, send, onGone() {}, spaces: new Map([['', { workload, awakeUntilMs: Infinity }]]) };
  const nodeOf = id =>
    new SimulatedNode({ ...shared, id, peers: names.filter(name => name !== id), random: random.fork(id) });
  const nodes = Object.fromEntries(names.map(id => [id, nodeOf(id)]));
  const ask = (body, onReply, dest = random.pick(names)) =>
    nodes[dest].receive({ src: 'c1', dest, body: { msg_id: callbacks.push(onReply), ...body }, space: '' });
  heal({ nodes, network });
  return { nodes, network, ask };
}

function disturb({ nodes, network }, random) {
  const name = random.pick(names);
  if (random.chance(0.6)) heal({ nodes, network });
  random.pick([
    () => undefined,
    () => (network.isolated = name),
    () => (network.isolated = name),
    () => (network.isUnreliable = true),
    () => nodes[name].pause(),
    () => nodes[name].kill(),
    () => names.forEach(each => random.chance(0.7) && nodes[each].kill()),
  ])();
}

function heal({ nodes, network }) {
  Object.assign(network, { isolated: null, isUnreliable: false });
  for (const node of Object.values(nodes)) {
    if (node.status === 'dead') node.start();
    else node.resume();
  }
}
