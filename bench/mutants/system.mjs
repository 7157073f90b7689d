/**
 * A mutant as a `System` that costs what a store in Docker costs: clusters and nodes take time to start, and throughput is limited.
 * The network and the client are those of the checkout.
 */
import { sleep, withDeadline } from '../../build/base/time.js';
import { stores } from './mutants.mjs';
import { SimulatedNode } from './node.mjs';

const restartMs = 300;
/** A node takes one client request in this time, and can save up for a burst. */
const requestMs = 16;
const burstMs = 1_000;
const probeMs = 300;
/** To save CPU time, gossip stops in a namespace that has had no request for this long. */
const awakeMs = 5_000;

/** `onStart` is called for each new cluster. */
export function simulatedSystem(options) {
  const { store, parts, time, startMs, onStart } = options;
  return {
    name: 'toy',
    summary: 'a mutant of a toy store',
    workloads: stores[store],
    clientIsKnown: true,
    hasNoBacklog: true,
    isReusable: true,
    hasNamespaces: true,
    runsSideBySide: true,
    states: store === 'raft' ? ['new-primary', 'primary-ahead'] : [],
    atBest: () => parts.stdioCapabilities,
    async open(open) {
      open.onCapabilities?.(parts.stdioCapabilities);
      onStart();
      await sleep(time.clock(), startMs, open.signal);
      const running = startCluster(options, open);
      let namespaces = 0;
      return {
        cluster: running.cluster,
        ...clientsOf(running, { ...options, workload: open.workload, prefix: '' }),
        inNamespace: async ({ workload }) => clientsOf(running, { ...options, workload, prefix: `${++namespaces}/` }),
        [Symbol.asyncDispose]: async () => running.stop(),
      };
    },
  };
}

function startCluster({ store, code, parts, time }, { nodes: names, random, latency }) {
  const [clock, harnessClock] = [time.clock({ isSynchronous: true }), time.clock()];
  const [nodes, spaces, freeAtMs] = [new Map(), new Map(), new Map()];
  const deliver = (to, { message }) => nodes.get(to).receive(message) ?? null;
  const network = new parts.MessageNetwork({ clock, random, latency, members: new Set(names), deliver });
  const endpoints = new parts.Endpoints({
    refusal: ({ to }) => (nodes.get(to).status === 'dead' ? `${to} is down` : null),
    send({ src, dest, body }) {
      const nowMs = clock.now() / 1e6;
      const turnMs = Math.max(nowMs - burstMs, freeAtMs.get(dest) ?? -Infinity);
      const space = spaces.get(body.space);
      space.awakeUntilMs = Math.max(space.awakeUntilMs, nowMs + awakeMs);
      freeAtMs.set(dest, turnMs + requestMs);
      clock.schedule(turnMs - nowMs, () => nodes.get(dest).receive({ src, dest, body, space: body.space }));
    },
    onStray() {},
  });
  const send = message =>
    nodes.has(message.dest)
      ? network.send({ from: message.src, to: message.dest }, { message })
      : harnessClock.schedule(0.2, () => endpoints.receive(message));
  let onCrash;
  const crashed = new Promise(resolve => (onCrash = sentence => harnessClock.schedule(0, () => resolve(sentence))));
  for (const id of names) {
    const peers = names.filter(name => name !== id);
    const onGone = () => endpoints.abandon(id, `${id} died before it responded`);
    const own = { id, peers, onGone, random: random.fork('node', id) };
    nodes.set(id, new SimulatedNode({ ...own, store, code, spaces, clock, send, onCrash }));
    nodes.get(id).start();
  }
  const processes = processesOf(nodes, harnessClock);
  const members = names.map(name => ({ name, address: null }));
  const stop = () => {
    network.close();
    for (const node of nodes.values()) node.kill();
  };
  return {
    cluster: { ...parts.stdioCapabilities, nodes: members, network, processes, crashed },
    endpoints,
    spaces,
    stop,
  };
}

function processesOf(nodes, clock) {
  return {
    kill: async name => nodes.get(name).kill(),
    pause: async name => nodes.get(name).pause(),
    resume: async name => nodes.get(name).resume(),
    async start(name) {
      if (nodes.get(name).status !== 'dead') return;
      await sleep(clock, restartMs);
      if (nodes.get(name).status === 'dead') nodes.get(name).start();
    },
    async inspect(name) {
      const { status, pid } = nodes.get(name);
      return { status, pid: status === 'dead' ? null : pid };
    },
  };
}

/** The namespaces of the Raft store are key prefixes in one log. Those of the gossip store are separate replicas in one process. */
function clientsOf({ endpoints, spaces }, { store, parts, time, workload, prefix }) {
  const isRaft = store === 'raft';
  const space = isRaft ? store : prefix;
  spaces.set(space, { workload, awakeUntilMs: isRaft ? Infinity : 0 });
  const placed = body => ({ ...body, space, ...(isRaft && prefix && 'key' in body && { key: prefix + body.key }) });
  const ownPart = copy =>
    Object.fromEntries(
      Object.entries(copy).flatMap(([key, value]) =>
        key.startsWith(prefix) ? [[key.slice(prefix.length), value]] : [],
      ),
    );
  const newEndpoint = () => {
    const own = endpoints.create();
    return { ...own, rpc: (node, body, signal) => own.rpc(node, placed(body), signal) };
  };
  const probes = newEndpoint();
  const limit = { clock: time.clock(), deadlineMs: probeMs, what: 'a probe' };
  const ask = (node, type) => withDeadline(limit, stop => probes.rpc(node, { type }, stop)).catch(() => null);
  const role = async node => {
    const reply = await ask(node, 'role');
    return reply && { leads: reply.role === 'leader', term: reply.term };
  };
  return {
    connect: async node => parts.maelstromClient({ endpoint: newEndpoint(), node, workload }),
    async replica(node) {
      const copy = (await ask(node, 'replica'))?.state ?? null;
      return copy && isRaft ? ownPart(copy) : copy;
    },
    ...(isRaft && { role }),
  };
}
