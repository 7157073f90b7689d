/** A store that is already running at known addresses. It needs no Docker, and its faults are the user's commands. */
import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { present } from '../../base/assert.ts';
import { OrdealError } from '../../base/errors.ts';
import type { NodeName } from '../../base/names.ts';
import { repeatUntil, withDeadline } from '../../base/time.ts';
import { messageOf } from '../../client/client.ts';
import { type AvailableFaults, allCapabilities } from '../../runtime/cluster.ts';
import { LocalClientProcesses } from '../../runtime/processes/client-processes.ts';
import { groupsOf, reportsLeader } from '../docker/groups.ts';
import { uncontrolled } from '../external/external.ts';
import type { SharedChoice, SharedSystem, StoreAccess } from '../shared/access.ts';
import { openSharedStore, type SharedStore } from '../shared/shared-store.ts';
import { sharedWorkloads } from '../shared/start-checks.ts';
import { defaultReadyMs, undoRun } from '../shared/undo.ts';
import type { OpenOptions } from '../system.ts';
import { addressing } from './addresses.ts';
import type { CommandCluster } from './command-fault.ts';
import { HostCommands } from './commands.ts';

const available: AvailableFaults = {
  capabilities: new Set(['pause-clients']),
  missing: new Map(
    allCapabilities
      .filter(each => each !== 'pause-clients')
      .map(each => [each, 'with endpoints, faults are commands in system.faults']),
  ),
};

const probeMs = 10_000;

export function endpointsSystem(shared: SharedChoice): SharedSystem {
  const { choice, description } = shared;
  const { addresses, faults } = present(choice.described.endpoints);
  // A digest, because the addresses may be secrets.
  const storeId = createHash('sha256').update(Object.values(addresses).flat().toSorted().join()).digest('hex');
  const hasLeader = groupsOf(description, description.settings.parse(choice.settings ?? {}), []).some(reportsLeader);
  return {
    name: description.name,
    summary: description.summary,
    storeId,
    workloads: sharedWorkloads(shared),
    ...(description.dataKinds && { dataKinds: description.dataKinds }),
    states: [
      ...(hasLeader ? (['new-primary'] as const) : []),
      ...(description.leadsAlone ? (['primary-alone'] as const) : []),
    ],
    openDeadlineMs: 10 * 60_000 + 4 * (description.readyDeadlineMs ?? 0),
    atBest: () => available,
    async open(options) {
      options.onCapabilities?.(available);
      const access = reach(shared, options);
      const store = await openSharedStore(access, { ...options, storeId, hasFaults: faults.length > 0 }).catch(
        async (error: unknown) => {
          await access.clients[Symbol.asyncDispose]();
          throw error;
        },
      );
      const cluster = clusterOf(access, store);
      return { ...store, cluster, [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose]() };
    },
    async undo(ledger, options) {
      const access = reach(shared, options);
      await using _ = access.clients;
      await undoRun(access, ledger);
    },
  };
}

interface Reached extends StoreAccess {
  readonly commands: HostCommands;
  readonly clients: LocalClientProcesses;
}

function reach(shared: SharedChoice, { clock, directory }: Pick<OpenOptions, 'clock' | 'directory'>): Reached {
  const { described } = shared.choice;
  const endpoints = present(described.endpoints);
  const ports = described.client.type === 'command' ? endpoints.ports : shared.description.ports;
  const { endpoint, nodeAt } = addressing(endpoints, ports);
  const password = described.connection?.password;
  const commands = new HostCommands({
    ...endpoints,
    clock,
    password,
    addressOf: node => endpoint(node, present(ports[0])),
  });
  const logs = join(directory, 'clients');
  const clients = new LocalClientProcesses(clock, logs);
  return {
    ...{ ...shared, endpoint, nodeAt, clock, commands, clients },
    spawn(name, program) {
      mkdirSync(logs, { recursive: true });
      return clients.spawn(name, program);
    },
    probe: (node, command, signal) => commands.run(node, command, { deadlineMs: probeMs, signal }),
    undoFaults: ledger => commands.endAll(ledger),
  };
}

function clusterOf({ choice, description, commands, clients, clock }: Reached, store: SharedStore): CommandCluster {
  const { ledger } = store;
  const { readyDeadlineMs = defaultReadyMs } = description;
  const closed = new AbortController();
  const { signal } = closed;
  async function end(node: NodeName): Promise<void> {
    await commands.end(ledger, node);
    const ask = (): Promise<string | null> =>
      withDeadline({ clock, signal, deadlineMs: probeMs, what: node }, stop => store.ready(node, stop)).catch(
        messageOf,
      );
    const missing = await repeatUntil(
      { clock, signal, withinMs: readyDeadlineMs, everyMs: 250 },
      ask,
      left => left === null,
    );
    if (missing === null) return;
    throw new OrdealError(`${node} is not ready after the end command: ${missing}`, {
      code: 'NODE_NOT_READY',
      hint: 'check that the command undoes the fault',
    });
  }
  const plain = uncontrolled(ledger.header.nodes);
  const timeouts = present(choice.described.endpoints).faults.map(({ timeoutMs }) => timeoutMs);
  return {
    ...plain,
    ...available,
    clientProcesses: clients,
    readyDeadlineMs: readyDeadlineMs + 2 * Math.max(0, ...timeouts),
    // Healing resumes paused nodes, which gives a failed end command another attempt.
    processes: {
      ...plain.processes,
      resume: end,
      inspect: async node => ({ status: commands.stuck.has(node) ? 'paused' : 'running', pid: null }),
    },
    declaredFaults: {
      prove: (fault, node) => commands.prove(fault, node),
      begin: (fault, node) => commands.begin(ledger, { fault, node }),
      end,
    },
    async [Symbol.asyncDispose]() {
      closed.abort();
      await using _ = clients;
      await store[Symbol.asyncDispose]();
    },
  };
}
