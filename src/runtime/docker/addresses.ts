/** The addresses of the nodes of a cluster, including those that an attached run spares. */
import { present } from '../../base/assert.ts';
import type { NodeName } from '../../base/names.ts';
import type { Parts } from './assembly.ts';
import type { Engine } from './engine/engine.ts';
import type { Holder } from './pod/holder.ts';
import type { Endpoint, PodSpec } from './spec.ts';

export type Identity = Partial<PodSpec> & { readonly name: NodeName };

export function endpointOf(
  { parts, engine }: { readonly parts: Parts; readonly engine: Engine },
  name: NodeName,
  port: number,
): Endpoint {
  const place = placeOf(parts, name);
  if (parts.direct) return { host: place.peer.address, port, proxied: false };
  return { host: engine.host, port: place.published(`${port}/tcp`), proxied: true };
}

export function placeOf({ nodes, spared }: Parts, name: NodeName): Pick<Holder, 'peer' | 'published'> {
  const place = nodes.find(({ node }) => node.name === name)?.holder ?? spared?.get(name);
  return present(place, `there is no node ${name}`);
}

export function identitiesOf({ nodes, spared }: Parts): readonly Identity[] {
  const others = [...(spared?.keys() ?? [])].map(name => ({ name }));
  return [...nodes.map(({ node, spec }) => ({ ...spec, name: node.name })), ...others];
}

export function nodeAt({ nodes, spared = new Map() }: Parts, address: string): NodeName | null {
  const found = nodes.find(({ node, holder }) => [holder.peer.address, node.peerAddress].includes(address));
  return found?.node.name ?? [...spared.values()].find(({ peer }) => peer.address === address)?.peer.name ?? null;
}
