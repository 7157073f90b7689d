/**
 * What the recipe of a store tells without being run. Other settings than the defaults may make other containers.
 */
import { present } from '../../base/assert.ts';
import { Random } from '../../base/random.ts';
import type { DryOptions } from '../system.ts';
import type { DockerDescription, NodeSpec } from './description.ts';

/** The first node of a cluster with the default settings, apart from those chosen. */
export function usualPod(store: DockerDescription, chosen: object = {}): NodeSpec {
  const settings = store.settings.parse(chosen);
  const { workload, nodes: count = 5 } = store.defaults(settings);
  const nodes = Array.from({ length: count }, (_, index) => `n${index + 1}`);
  return present(podsFor(store, settings, { nodes, workload })[0]);
}

/** With addresses that are made up. */
export function podsFor(
  store: DockerDescription,
  settings: Readonly<Record<string, unknown>>,
  { nodes: names, workload }: DryOptions,
): readonly NodeSpec[] {
  const nodes = names.map((name, index) => {
    const address = `10.0.0.${index + 1}`;
    return { name, address, peerAddress: address };
  });
  return nodes.map(node => store.pod({ node, nodes, settings, workload, random: Random.fromSeed('usual') }));
}

/** The capabilities, devices and security options that any of its containers asks for. */
export function rightsOf(store: DockerDescription): readonly string[] {
  const pod = usualPod(store);
  const support = store.support?.(store.settings.parse({}), Random.fromSeed('usual')) ?? {};
  const rights = [pod, ...Object.values(pod.beside ?? {}), ...Object.values(support)].flatMap(
    ({ capAdd = [], devices = [], securityOptions = [] }) => [...capAdd, ...devices, ...securityOptions],
  );
  return [...new Set(rights)];
}
