/**
 * Describes the system of a compose file: which services are its nodes, and how a client talks to them.
 *
 * This is a guess that the user can correct. Services that share an image are taken for the nodes, and of several such groups the
 * largest, then one that publishes a port, then a known store; the others support them.
 */
import { join } from 'node:path';
import { groupBy } from '../../base/group-by.ts';
import { countOf } from '../../base/text.ts';
import { loadCompose } from '../../config/compose/compose.ts';
import { composeFileIn } from '../../config/compose/project.ts';
import type { Service } from '../../config/compose/service.ts';
import { startedWith } from '../../config/compose/started.ts';
import { UserEnvironment } from '../../config/environment/user-environment.ts';
import { likelyProtocol } from '../../client/catalogue.ts';
import { describedClient } from './described-client.ts';
import { type FoundSystem, inYaml } from './found-system.ts';

/** Null when there is no compose file. Throws when ordeal cannot run it. */
export function composeSystem(folder: string): FoundSystem | null {
  const file = composeFileIn(folder);
  if (file === null) return null;
  const compose = loadCompose({ file: join(folder, file), environment: new UserEnvironment(process.env) });
  const nodes = likelyNodes([...compose.services]);
  const own = nodes.map(([name]) => name);
  const others = [...startedWith(own, compose).services.keys()].filter(name => !own.includes(name));
  const support = others.length === 0 ? '' : `, supported by ${others.join(', ')}`;
  const client = describedClient(imageOf(nodes), portsOf(nodes));
  return {
    found: `${file} with ${countOf(own.length, 'node')}: ${own.join(', ')}${support}${client.found}`,
    system: `system:
  compose: ${file}
  nodes: ${inYaml(own)}  # long-running services; faults never affect other services
  # data: {${own[0]}: /data}  # the data directory of a node, if the compose file has no volume for it
${client.system}`,
    todo: client.todo,
  };
}

type Named = readonly [string, Service];

const endsAtOnce = /^((\/usr)?\/bin\/)?((ba)?sh -c )?(true|echo|exit)( [^;&|\n]*)?$/;

/** Services that cannot be run are nodes only if there is no other one; then the error says why. A job may share the nodes' image. */
function likelyNodes(services: readonly Named[]): readonly Named[] {
  const isJob = ([name, { container: own }]: Named): boolean =>
    endsAtOnce.test([own.entrypoint ?? [], own.command ?? []].flat().join(' ')) ||
    services.some(([, { container }]) => container.dependsOn?.[name] === 'completed');
  const usable = services.filter(
    each => each[1].refusal === null && each[1].hasReplicas && !each[1].onDemand && !isJob(each),
  );
  const groups = groupBy(usable.length > 0 ? usable : services, ([, { container }]) => JSON.stringify(container.image));
  const [nodes = []] = [...groups.values()].toSorted(
    (left, right) =>
      right.length - left.length ||
      Number(portsOf(right).length > 0) - Number(portsOf(left).length > 0) ||
      Number(isKnown(right)) - Number(isKnown(left)),
  );
  return nodes;
}

function isKnown(group: readonly Named[]): boolean {
  return likelyProtocol(imageOf(group), portsOf(group)) !== null;
}

/** Null for an image that is built here. */
function imageOf([first]: readonly Named[]): string | null {
  const image = first?.[1].container.image;
  return !image || image.build ? null : image.name;
}

/** Often only one of several nodes publishes its ports. */
function portsOf(group: readonly Named[]): readonly number[] {
  return group.find(([, { ports }]) => ports.length > 0)?.[1].ports ?? [];
}
