/**
 * What the author of a store or a client writes, for ordeal or for a package: the members that have defaults are optional.
 */
import { z } from 'zod';
import { boundCopy } from '../base/bound-copy.ts';
import type { Importable } from '../base/imports.ts';
import type { Protocol } from '../client/protocol.ts';
import type { DockerDescription } from './docker/description.ts';

/** How to talk to a store. It needs `name`, `summary`, `ports`, `workloads`, `ready` and `connect`. By default it has no settings. */
export interface ClientProtocol<S extends z.ZodObject = z.ZodObject>
  extends Importable,
    Omit<Protocol<S>, 'settings'>,
    Partial<Pick<Protocol<S>, 'settings'>> {}

/** A client and a `pod`, which makes a node in Docker. By default, three nodes run its first workload, and one of them is paused. */
export interface Store<S extends z.ZodObject = z.ZodObject>
  extends Importable,
    Omit<DockerDescription<S>, 'settings' | 'defaults'>,
    Partial<Pick<DockerDescription<S>, 'settings' | 'defaults'>> {}

const noSettings = z.object({});

export function completeProtocol(protocol: ClientProtocol): Protocol {
  return { ...boundCopy(protocol), settings: protocol.settings ?? noSettings };
}

export function completeStore(store: Store): DockerDescription {
  return {
    defaults: settings => ({ workload: store.workloads(settings)[0] ?? 'lin-kv', nemesis: ['pause-one'], nodes: 3 }),
    ...boundCopy(store),
    settings: store.settings ?? noSettings,
  };
}

export function isStore(system: Importable): system is Store {
  return 'pod' in system && !('open' in system);
}
