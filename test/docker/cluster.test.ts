/**
 * @covers src/runtime/docker/* src/runtime/docker/container src/runtime/docker/pod src/runtime/* src/runtime/nodes
 * @covers src/runtime/docker/network src/runtime/link
 */
import { clusterContract } from '../contract/cluster.ts';
import { textCluster } from './text-cluster.ts';

for (const network of ['direct', 'overlay'] as const)
  clusterContract(`Docker with the ${network} network`, () => textCluster({ network }), {
    impaired: network === 'overlay',
  });
