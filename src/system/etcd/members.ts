/**
 * Who belongs to an etcd cluster, by the API for members. They are told apart by the address at which others reach them, because a
 * member that has never started has no name yet.
 */
import { isJsonObject } from '../../base/json-object.ts';
import { ask } from '../../client/etcd/etcd.ts';
import type { NodeContext } from '../../client/protocol.ts';
import type { NodeAddress } from '../../runtime/docker/spec.ts';
import type { Membership } from '../docker/description.ts';

const peerPort = 2380;
const deadlineMs = 2_000;

export function peerUrl(address: string): string {
  return `http://${address}:${peerPort}`;
}

export const members = {
  has: async (context, node) => (await memberId(context, node)) !== null,
  async remove(context, node) {
    const id = await memberId(context, node);
    if (id !== null) await ask(context, 'cluster/member/remove', { ID: id }, deadlineMs);
  },
  async add(context, node) {
    const added = ask(context, 'cluster/member/add', { peerURLs: [peerUrl(node.peerAddress)] }, deadlineMs);
    await added.catch((error: Error) => {
      if (!/already exists/i.test(error.message)) throw error;
    });
  },
} satisfies Membership<unknown>;

async function memberId(context: NodeContext<unknown>, { peerAddress }: NodeAddress): Promise<unknown> {
  const { members: listed } = await ask(context, 'cluster/member/list', {}, deadlineMs);
  const all = Array.isArray(listed) ? listed.filter(isJsonObject) : [];
  const found = all.find(({ peerURLs }) => Array.isArray(peerURLs) && peerURLs.includes(peerUrl(peerAddress)));
  return found?.['ID'] ?? null;
}
