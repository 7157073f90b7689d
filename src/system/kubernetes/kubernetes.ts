/** A store that is already running on Kubernetes. Like any shared store, it may hold other data. */
import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { present } from '../../base/assert.ts';
import type { NodeName } from '../../base/names.ts';
import { resolverFor } from '../../client/resolver.ts';
import { Api } from '../../runtime/kubernetes/api.ts';
import { availableOn, type Layout } from '../../runtime/kubernetes/capabilities.ts';
import { PodCluster } from '../../runtime/kubernetes/cluster.ts';
import { requirePermissions } from '../../runtime/kubernetes/permissions.ts';
import { Pods } from '../../runtime/kubernetes/pods.ts';
import { LocalClientProcesses } from '../../runtime/processes/client-processes.ts';
import type { GroupDescription } from '../docker/description.ts';
import { declaredGroups, groupWith, reportsLeader } from '../docker/groups.ts';
import { maintenanceControl } from '../docker/maintenance.ts';
import { probes } from '../docker/probes.ts';
import { contextOf, type SharedChoice, type SharedSystem, type StoreAccess } from '../shared/access.ts';
import { openSharedStore, type SharedStore } from '../shared/shared-store.ts';
import { sharedWorkloads } from '../shared/start-checks.ts';
import { defaultReadyMs, undoRun } from '../shared/undo.ts';
import type { OpenOptions, OpenSystem } from '../system.ts';

export function kubernetesSystem(given: SharedChoice): SharedSystem {
  // Its pods may have just been created.
  const description = { ...given.description, readyDeadlineMs: given.description.readyDeadlineMs ?? defaultReadyMs };
  const shared = { ...given, description };
  const { context, namespace, selections } = present(shared.choice.described.kubernetes);
  const place = JSON.stringify([context, namespace, selections.map(({ selector }) => selector)]);
  const storeId = createHash('sha256').update(place).digest('hex');
  return {
    name: description.name,
    summary: description.summary,
    storeId,
    workloads: sharedWorkloads(shared),
    ...(description.dataKinds && { dataKinds: description.dataKinds }),
    states: [
      ...(groupsIn(shared, []).some(reportsLeader) ? (['new-primary'] as const) : []),
      ...(description.leadsAlone ? (['primary-alone'] as const) : []),
    ],
    openDeadlineMs: 10 * 60_000 + 4 * description.readyDeadlineMs,
    atBest({ nodes }) {
      const groups = groupsIn(shared, nodes);
      const faulted = groups.flatMap(group => (group.faults ? group.nodes : []));
      return availableOn(new Map(faulted.map(node => [node, new Map()])), layoutOf(groups));
    },
    open: options => open(shared, { ...options, storeId }),
    async undo(ledger, options) {
      await using access = await reach(shared, { ...options, nodes: ledger.header.nodes });
      await undoRun(access, ledger);
    },
  };
}

/** Without the maintenance tasks of a built-in client, which would act on other data too. */
function groupsIn({ description, choice }: SharedChoice, nodes: readonly NodeName[]): readonly GroupDescription[] {
  return present(description.groups?.(nodes, description.settings.parse(choice.settings ?? {})));
}

function layoutOf(groups: readonly GroupDescription[]): Layout {
  return {
    groups: declaredGroups(groups),
    tasksOf: node => Object.keys(groupWith(node, groups).maintenance?.tasks ?? {}),
  };
}

async function open(shared: SharedChoice, options: OpenOptions & { readonly storeId: string }): Promise<OpenSystem> {
  const groups = groupsIn(shared, options.nodes);
  const access = await reach(shared, options);
  let store: SharedStore | undefined;
  const runtime = new PodCluster({
    ...options,
    ...layoutOf(groups),
    pods: access.pods,
    nodes: groups.flatMap(({ nodes }) => nodes),
    agentImage: shared.choice.described.kubernetes?.agentImage,
    readyDeadlineMs: present(shared.description.readyDeadlineMs),
    ready: (node, signal) => present(store).ready(node, signal),
  });
  async function close(): Promise<void> {
    await using _access = access;
    await using _store = store;
    await runtime[Symbol.asyncDispose]();
  }
  try {
    const attached = await runtime.attach();
    store = await openSharedStore(access, { ...options, hasFaults: attached.nodes.length > 0 });
    await Promise.all(attached.nodes.map(({ name }) => attached.processes.start(name)));
    const context = contextOf(access, store.ledger.header);
    const maintenance = maintenanceControl({
      groups,
      cluster: { commands: access.pods, onLog: (node, listener) => runtime.onLog(node, listener) },
      context: signal => ({ ...context, signal }),
    });
    return {
      ...store,
      cluster: { ...attached, maintenance, clientProcesses: access.clients, [Symbol.asyncDispose]: close },
      takeDoubts: () => runtime.takeDoubts(),
      takeNotes: () => runtime.takeNotes(),
      [Symbol.asyncDispose]: close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

interface Reached extends StoreAccess, AsyncDisposable {
  readonly pods: Pods;
  readonly clients: LocalClientProcesses;
}

async function reach(
  shared: SharedChoice,
  options: Pick<OpenOptions, 'clock' | 'directory' | 'nodes'>,
): Promise<Reached> {
  const { clock } = options;
  const { described } = shared.choice;
  const kubernetes = present(described.kubernetes);
  const groups = groupsIn(shared, options.nodes);
  const identities = groups.flatMap(group => group.nodes.map(name => ({ name, ports: group.ports?.(name) ?? [] })));
  const pods = new Pods(await Api.connect(kubernetes, clock));
  const logs = join(options.directory, 'clients');
  const clients = new LocalClientProcesses(clock, logs);
  async function close(): Promise<void> {
    await using _api = pods.api;
    using _pods = pods;
    await clients[Symbol.asyncDispose]();
  }
  try {
    const hasCommands = (described.groups ?? [described]).some(
      each => each.readyCommand ?? each.primaryCommand ?? each.formed,
    );
    await requirePermissions(pods.api, ...(hasCommands ? (['exec'] as const) : []));
    await Promise.all(
      groups.flatMap(({ nodes }, index) => nodes.map(node => pods.follow(node, present(kubernetes.selections[index])))),
    );
    for (const { name, ports } of identities) for (const port of ports) await pods.expose(name, port);
  } catch (error) {
    await close();
    throw error;
  }
  const probe = probes(clock);
  return {
    ...{ ...shared, clock, pods, clients },
    endpoint(node, port) {
      const real = groupWith(node, groups).portMaps?.(node)[0]?.get(port) ?? { node, port };
      return pods.endpoint(real.node, real.port);
    },
    nodeAt: resolverFor(identities, address => pods.nodeAt(address)),
    spawn(name, program) {
      mkdirSync(logs, { recursive: true });
      return clients.spawn(name, program);
    },
    probe: (node, command, signal) => probe({ commands: pods, node, command, signal }),
    // The agents end their faults themselves.
    undoFaults: async () => undefined,
    [Symbol.asyncDispose]: close,
  };
}
