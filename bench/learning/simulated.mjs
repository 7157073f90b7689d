/**
 * Runs the faults of an episode against a toy store in the simulation, and judges the history.
 *
 * As in a real run, a target such as `primaries` is resolved when its fault begins, and nodes are asked for their roles once a second
 * and whenever a fault begins or ends.
 */
import { Random } from '../../build/base/random.js';
import { defaultBudget } from '../../build/checker/checker.js';
import { checkerByName } from '../../build/checker/catalogue.js';
import { resolveTarget } from '../../build/fault/target.js';
import { Clients } from '../../build/simulation/clients.js';
import { Cluster } from '../../build/simulation/cluster.js';
import { readFinally } from '../../build/simulation/final-reads.js';
import { toyNode } from '../../build/system/toy/simulated.js';

export const nodes = ['n1', 'n2', 'n3'];
const startMs = 500;
const operationEveryMs = 16;
/** As in a real run, a few keys are in use at a time, and then others. */
const keyAt = (random, ms) => 2 * Math.floor(ms / 1500) + random.integer(0, 1);

const workloads = {
  'rw-kv': {
    operation: (random, value) => ({
      key: keyAt(random, value),
      ...(random.chance(0.5) ? { f: 'read' } : { f: 'write', value }),
    }),
    reads: operations => [...new Set(operations.map(({ key }) => key))].map(key => ({ f: 'read', key })),
    checker: checkerByName('linearizable', { model: 'register', consistency: null, bail: true }),
  },
  'g-set': {
    operation: (_random, value) => ({ f: 'add', value }),
    reads: () => [{ f: 'read' }],
    checker: checkerByName('set', { model: null, consistency: null, bail: true }),
  },
};

/** Returns whether the episode fails. `observer` is told what a real run would tell it. */
export async function fails({ schedule, timeLimitMs }, { bugs, workload, seed, observer }) {
  const random = Random.fromSeed(seed);
  const programs = new Map();
  const cluster = new Cluster(seed, nodes, machine => {
    const { id } = machine;
    const log = line => observer?.logLine(id, line);
    const node = toyNode(machine, { workload, bugs, log, settled: program => programs.set(id, program) });
    const receive = (from, body) => (observer?.message(id, body.type), node.receive(from, body));
    return { ...node, receive };
  });
  const clients = new Clients(cluster);
  const { timeline } = cluster;
  const stopped = new Set();
  const led = new Set();
  const askRoles = () => {
    for (const node of nodes.filter(each => !stopped.has(each) || cluster.host(each).isDown)) {
      const leads = !stopped.has(node) && programs.get(node)?.raft?.role === 'leader';
      if (leads !== led.has(node)) observer?.event({ type: 'role', node, leads });
      led[leads ? 'add' : 'delete'](node);
    }
    const answering = [...led].filter(node => !stopped.has(node));
    return answering.length > 0 ? answering : [...led];
  };
  const begin = ({ id, kind, target, beginMs, endMs }) => {
    const stops = ['kill', 'pause'].includes(kind);
    const busy = stops ? stopped : new Set();
    const { targets } = resolveTarget(target, {
      nodes,
      busy,
      down: busy,
      primaries: askRoles(),
      random: random.fork('target', id),
    });
    if (targets.length === 0) return;
    const fault = { kind, nodes: targets, atMs: beginMs, forMs: endMs - beginMs };
    observer?.event({ type: 'fault', phase: 'begin', fault: { id, kind, targets } });
    cluster.begin(fault);
    if (stops) for (const node of targets) stopped.add(node);
    timeline.at(endMs, () => {
      askRoles();
      cluster.end(fault);
      if (stops) for (const node of targets) stopped.delete(node);
      observer?.event({ type: 'fault', phase: 'end', fault: { id, kind, targets } });
    });
  };
  // A real run begins when the cluster has a leader.
  await cluster.advance(startMs);
  for (const fault of schedule) {
    const later = { ...fault, beginMs: startMs + fault.beginMs, endMs: startMs + fault.endMs };
    timeline.at(later.beginMs, () => begin(later));
  }
  const { operation, reads, checker } = workloads[workload];
  const drawn = random.fork('operations');
  const operations = Array.from({ length: timeLimitMs / operationEveryMs }, (_, index) =>
    operation(drawn, index * operationEveryMs),
  );
  for (const [index, asked] of operations.entries()) {
    timeline.at(startMs + index * operationEveryMs, () => clients.ask(drawn.pick(nodes), asked));
  }
  for (let ms = 0; ms < timeLimitMs + 2000; ms += 1000) timeline.at(startMs + ms, askRoles);
  clients.phase('main');
  await cluster.advance(startMs + timeLimitMs);
  await clients.answered();
  await readFinally(cluster, clients, reads(operations));
  const stored = ({ keyValue }) => JSON.stringify(Object.fromEntries(keyValue?.values ?? []));
  // Keys that are numbers are in their order in an object.
  const agree = () => new Set(Array.from(programs.values(), stored)).size === 1;
  await cluster.advance(timeline.nowMs + 2000, () => timeline.nowMs % 100 === 0 && agree());
  cluster.stop();
  const history = clients.history();
  for (const { outcome, error } of history.operations) if (error) observer?.event({ type: outcome, error });
  return !agree() || checker.check(history, defaultBudget).validity === 'invalid';
}
