/**
 * Opens a store that runs in Docker, given its description: starts the cluster, or attaches to one that runs already, waits until
 * it has formed, and connects clients to it.
 */
import { present } from '../../base/assert.ts';
import { exitCode, OrdealError, throwWithNotes } from '../../base/errors.ts';
import type { NodeName, ProcessId } from '../../base/names.ts';
import { repeatUntil, withDeadline } from '../../base/time.ts';
import type { Client } from '../../client/client.ts';
import { loadConnection, requireSupported } from '../../client/declared-connection.ts';
import { followingRedirects } from '../../client/follow-redirects.ts';
import type { ClusterContext } from '../../client/protocol.ts';
import { resolverFor } from '../../client/resolver.ts';
import { type CapabilityOptions, clusterCapabilities } from '../../runtime/docker/capabilities.ts';
import { DockerCluster, type DockerClusterOptions } from '../../runtime/docker/cluster.ts';
import { bestKernel } from '../../runtime/docker/network/direct/kernel-capabilities.ts';
import type { Endpoint } from '../../runtime/docker/spec.ts';
import { firstFreeKey, withOwnKeys } from '../own-keys.ts';
import { giveLibrary } from '../own-tests/library.ts';
import { missingHealth, ownTests, type RunningTests } from '../own-tests/own-tests.ts';
import type { OpenOptions, OpenSystem, System } from '../system.ts';
import { clientRoles } from './client-roles.ts';
import type { DockerDescription, PodContext } from './description.ts';
import { graceMsWith, watchLogins } from './login.ts';
import { memberControl } from './membership.ts';
import { setUp } from './setup.ts';
import { podsFor } from './usual-pod.ts';

/** Throws the schema's error when a setting is not possible. */
export function dockerSystem(description: DockerDescription, chosen: Readonly<Record<string, string>> = {}): System {
  const settings = description.settings.parse(chosen);
  requireSupported(description.connection ?? {}, description);
  return {
    name: description.name,
    summary: description.summary,
    workloads: description.workloads(settings),
    states: [
      ...(description.role || description.clientTellsRole ? (['new-primary'] as const) : []),
      ...(description.role && description.replica ? (['primary-ahead'] as const) : []),
      ...(description.leadsAlone ? (['primary-alone'] as const) : []),
    ],
    isReusable: !description.hasOwnTests,
    runsSideBySide: description.networkWishes?.fixedAddresses === undefined,
    // Images may have to be built or pulled first.
    openDeadlineMs: 15 * 60_000 + (description.readyDeadlineMs ?? 0),
    atBest: options =>
      clusterCapabilities({
        specs: podsFor(description, settings, options).map(pod => ({ ...pod, ports: description.ports })),
        kernel: bestKernel,
        overlay: options.network === 'overlay',
        realDisks: true,
        members: description.membership !== undefined,
        hasShards: description.shards !== undefined,
        without: notOffered(description, settings),
      }),
    open: options => open(description, settings, options),
  };
}

type Settings = Readonly<Record<string, unknown>>;

function notOffered({ without, membership }: DockerDescription, settings: Settings): CapabilityOptions['without'] {
  const noMembers = membership?.impossible?.(settings);
  return { ...without, ...(noMembers && { members: noMembers }) };
}

const neverAborted = new AbortController().signal;

/** No service listens on port 1 of this machine. */
const nowhere: Endpoint = { host: '127.0.0.1', port: 1, proxied: false };

async function open(description: DockerDescription, settings: Settings, options: OpenOptions): Promise<OpenSystem> {
  const { nodes, random, clock, attach } = options;
  const support = description.support?.(settings, random.fork('support')) ?? {};
  const logins = watchLogins(clock, () => description.loginGraceMs ?? graceMsWith(support, cluster.identities));
  const contextOf = contextsFor(description, settings, options);
  const { readyDeadlineMs, role, leadsAlone, replica, shards } = description;
  let libraryNotes: readonly string[] = [];
  const notes: string[] = [];
  const cluster: DockerCluster = await DockerCluster.start({
    ...options,
    onNote: sentence => notes.push(sentence),
    support,
    without: notOffered(description, settings),
    readyDeadlineMs,
    ...description.networkWishes,
    ...membersOf(description, { settings, options, contextOf }),
    shards: shards && (of => shards(contextOf(of, neverAborted))),
    ready: (node, of, signal) =>
      description.hasOwnTests
        ? missingHealth(of, node)
        : logins.ready(node, stop => description.ready({ ...contextOf(of, stop), node }), signal),
    onCreated: async created => {
      if (description.hasOwnTests) libraryNotes = await giveLibrary(created, options);
    },
  }).catch((error: unknown) => throwWithNotes(notes, error));
  const unprepared = async (signal: AbortSignal): Promise<string | null> => {
    await description.prepare?.(contextOf(cluster, signal));
    return null;
  };
  const missing = async (signal: AbortSignal): Promise<string | null> =>
    (await description.formed?.(contextOf(cluster, signal))) ?? null;
  let tests: RunningTests | null = null;
  try {
    const { commands, processes } = cluster;
    const setup = attach === undefined ? (description.setup ?? []) : [];
    await setUp(setup, { commands, processes, node: present(nodes[0]) }, options);
    for (const check of [logins.pending, unprepared, missing])
      await waitUntilFormed(description.name, logins.guarded(check, description.name), options);
    // Many stores do not sync what they install, and people have installed theirs long before the power fails.
    await cluster.sync();
    if (description.hasOwnTests) tests = await ownTests(cluster, { ...options, notes: [...notes, ...libraryNotes] });
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throwWithNotes(notes, error);
  }
  const context = contextOf(cluster, neverAborted);
  const connect = connector(description, cluster, { context, options });
  if (tests) return withTests(cluster, tests);
  return {
    cluster,
    environment: cluster.environment,
    notes,
    connect: (node, process) => connect(node, process),
    ...(description.clientIsProgram && {
      connectInVain: process => connect(present(nodes[0]), process, { ...context, endpoint: () => nowhere }),
    }),
    ...(description.formed && { settled: signal => missingNow(missing, { clock, signal }) }),
    ...(description.clientTellsRole && { role: clientRoles(nodes, connect) }),
    ...(role && { role: async (node, signal) => await role({ ...context, node, signal }) }),
    ...(leadsAlone && { leadsAlone: async (node, signal) => await leadsAlone({ ...context, node, signal }) }),
    // The copies of a cluster that was there before contain more than this run has written.
    ...(replica && attach === undefined && { replica: async node => await replica({ ...context, node }) }),
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

function contextsFor(description: DockerDescription, settings: Settings, options: OpenOptions): Making['contextOf'] {
  const { nodes, workload, empty, clock, attach } = options;
  const connection = description.connection || attach ? loadConnection(description.connection ?? {}, description) : {};
  return (of, signal) => ({
    nodes,
    endpoint: (node, port) => of.endpoint(node, port),
    nodeAt: resolverFor(of.identities, address => of.nodeAt(address)),
    connection,
    settings,
    workload,
    empty,
    clock,
    signal,
  });
}

interface Making {
  readonly settings: Settings;
  readonly options: OpenOptions;
  readonly contextOf: (of: DockerCluster, signal: AbortSignal) => ClusterContext<Settings>;
}

/** How nodes are made, and how they leave the cluster and join it again. */
function membersOf(
  description: DockerDescription,
  { settings, options: { workload, random }, contextOf }: Making,
): Pick<DockerClusterOptions, 'pod' | 'membership'> {
  const { membership } = description;
  const pods = new Map<NodeName, PodContext<Settings>>();
  return {
    pod(node, nodes) {
      const context = { node, nodes, settings, workload, random: random.fork('pod', node.name) };
      pods.set(node.name, context);
      return { ...description.pod(context), ports: description.ports };
    },
    membership:
      membership && (of => memberControl({ membership, cluster: of, pods, context: signal => contextOf(of, signal) })),
  };
}

function withTests(cluster: DockerCluster, tests: RunningTests): OpenSystem {
  return {
    cluster: tests.underFaults,
    environment: cluster.environment,
    tests,
    connect: async container => tests.connect(container),
    async [Symbol.asyncDispose]() {
      await tests[Symbol.asyncDispose]();
      await cluster[Symbol.asyncDispose]();
    },
  };
}

interface Connecting {
  readonly context: ClusterContext<Settings>;
  readonly options: OpenOptions;
}

/** Clients that know whether the cluster was there before the run. */
function connector(description: DockerDescription, cluster: DockerCluster, { context, options }: Connecting) {
  const { random, attach } = options;
  const firstKey = firstFreeKey();
  const connect = async (node: NodeName, process: ProcessId, { endpoint } = context, suffix = ''): Promise<Client> => {
    const peer = cluster.peerOf(node);
    const client = await description.connect({
      ...context,
      endpoint,
      node,
      process,
      random: random.fork('client', process),
      spawn: (name, program) => cluster.clientProcesses.spawn(name + suffix, program),
    });
    if (attach === undefined) return client;
    return withOwnKeys(client, { firstKey, hasMoved: () => cluster.peerOf(node) !== peer });
  };
  return async (node: NodeName, process: ProcessId, reached = context): Promise<Client> => {
    const own = await connect(node, process, reached);
    // Negative processes ask a node for its own role.
    if (process < 0) return own;
    return followingRedirects(own, { ...context, node, connect: to => connect(to, process, reached, `-${to}`) });
  };
}

type Missing = (signal: AbortSignal) => Promise<string | null>;

const formDeadlineMs = 30_000;
const oneAnswerMs = 3_000;
const askEveryMs = 50;

async function waitUntilFormed(name: string, missing: Missing, options: OpenOptions): Promise<void> {
  const { clock, signal } = options;
  const limits = { clock, signal, withinMs: formDeadlineMs, everyMs: askEveryMs };
  const left = await repeatUntil(
    limits,
    () => missingNow(missing, options),
    answer => answer === null,
  );
  if (left === null) return;
  throw new OrdealError(
    `the nodes of ${name} run, but have not formed a cluster after ${formDeadlineMs / 1000} s: ${left}`,
    {
      code: 'CLUSTER_NOT_FORMED',
      hint: 'the logs of the nodes are in the run directory',
      exit: exitCode.usage,
    },
  );
}

/** A question that fails or is not answered in time counts as something missing. */
async function missingNow(
  missing: Missing,
  { clock, signal }: Pick<OpenOptions, 'clock' | 'signal'>,
): Promise<string | null> {
  try {
    return await withDeadline({ clock, deadlineMs: oneAnswerMs, what: 'the cluster', signal }, missing);
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof OrdealError) throw error;
    return (error as Error).message || (error as Error).name;
  }
}
