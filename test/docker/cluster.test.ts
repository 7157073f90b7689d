/**
 * @covers src/runtime/docker/* src/runtime/docker/container src/runtime/docker/pod src/runtime/* src/runtime/nodes
 * @covers src/runtime/docker/network src/runtime/link
 */
import { clusterContract } from '../contract/cluster.ts';
import { affectedRows } from '../requested.ts';
import { textCluster } from './text-cluster.ts';

const networks = ['src/runtime/docker/network/', 'src/runtime/link/'];

for (const network of affectedRows(['direct', 'overlay'] as const, () => networks))
  clusterContract(`Docker with the ${network} network`, () => textCluster({ network }), {
    impaired: network === 'overlay',
  });
