/**
 * Which services of a compose file a run starts: all that Docker Compose would start, except those that ordeal cannot run and no
 * node needs, such as a user interface with the engine's socket.
 */
import { shownPath } from '../../base/shown-path.ts';
import type { Compose } from './compose.ts';
import type { Service } from './service.ts';
import { formatWithoutEffect } from './without-effect.ts';

export interface Started {
  readonly services: ReadonlyMap<string, Service>;
  /** What stands in the file and has no effect, in sentences. */
  readonly notices: readonly string[];
}

/** Throws when a service that the nodes need cannot be run, or one that is started has no valid image. */
export function startedWith(nodes: readonly string[], { file, services, withoutEffect }: Compose): Started {
  const needed = neededBy(nodes, services);
  const started = new Map<string, Service>();
  const left = new Map<string, string>();
  // Each service comes after those on which it depends.
  for (const [name, service] of services) {
    const why = needed.has(name) ? null : whyLeft(service, left);
    if (why === null && service.imageError) throw service.imageError;
    if (why === null) started.set(name, withWishes(service, started));
    else left.set(name, why);
  }
  const keys = [...withoutEffect, ...[...started.values()].flatMap(service => service.withoutEffect)];
  const out = [...left].map(([name, why]) => `${name} (${why})`).join('; ');
  return {
    services: started,
    notices: [
      ...(left.size > 0 ? [`${shownPath(file)}: not started, because no node needs it: ${out}`] : []),
      ...(keys.length > 0 ? [`${shownPath(file)}: without effect: ${formatWithoutEffect(keys)}`] : []),
    ],
  };
}

function neededBy(nodes: readonly string[], services: ReadonlyMap<string, Service>): ReadonlySet<string> {
  const needed = new Set<string>();
  const add = (name: string): void => {
    const service = services.get(name);
    if (!service || needed.has(name)) return;
    if (service.refusal) throw service.refusal;
    needed.add(name);
    for (const other of Object.keys(service.container.dependsOn ?? {})) add(other);
  };
  for (const node of nodes) add(node);
  return needed;
}

function whyLeft({ refusal, onDemand, container }: Service, left: ReadonlyMap<string, string>): string | null {
  if (refusal) return refusal.message;
  if (onDemand) return 'only on demand';
  const missing = Object.keys(container.dependsOn ?? {}).find(other => left.has(other));
  return missing === undefined ? null : `needs ${missing}`;
}

/** The service also waits for those that it does not need, if they are started. */
function withWishes(service: Service, started: ReadonlyMap<string, Service>): Service {
  const wishes = Object.entries(service.wishes).filter(([name]) => started.has(name));
  if (wishes.length === 0) return service;
  const dependsOn = { ...service.container.dependsOn, ...Object.fromEntries(wishes) };
  return { ...service, container: { ...service.container, dependsOn } };
}
