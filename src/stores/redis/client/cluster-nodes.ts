/**
 * What a node of a Redis Cluster says about all of them (`CLUSTER NODES`).
 *
 *     07c3… 10.0.0.2:6379@16379 myself,master - 0 1426238317239 4 connected 0-5460 866 [93->-e7d1…]
 */
import { type Reply, ReplyShapeError } from './resp.ts';

export interface ClusterNode {
  readonly id: string;
  readonly address: string;
  readonly port: string;
  /** Whether it is the node that was asked. */
  readonly isItself: boolean;
  /** Of two claims to a slot, that with the higher one wins. */
  readonly epoch: string;
  owns(slot: string): boolean;
}

export function clusterNodes(reply: Reply): readonly ClusterNode[] {
  if (typeof reply !== 'string') throw new ReplyShapeError(reply);
  return reply.trimEnd().split('\n').map(clusterNode);
}

function clusterNode(line: string): ClusterNode {
  const [id = '', place = '', flags = '', , , , epoch = '', , ...slots] = line.split(' ');
  const [, address = '', port = ''] = /^(.*):(\d+)/.exec(place) ?? [];
  // Slots on their way are in brackets, and still belong to the node that they leave.
  const ranges = slots.filter(text => !text.startsWith('[')).map(text => text.split('-').map(Number));
  return {
    id,
    address,
    port,
    epoch,
    isItself: flags.split(',').includes('myself'),
    owns: slot => ranges.some(([low = 0, high = low]) => Number(slot) >= low && Number(slot) <= high),
  };
}
