/**
 * Translates link rules into queues on the network interface of one node: bandwidth on any kernel, delay where the
 * kernel has netem.
 *
 * The queues are at the sender, with one class for each receiver. Packets to clients bypass them at full speed.
 */
import { sum } from '../../../../base/sum.ts';
import type { LinkRule } from '../../../cluster.ts';
import type { NodeRules, Peer } from './rules.ts';

const device = 'eth0';
const unlimited = '10gbit';

/** A command for a shell; null when nothing is limited. Earlier queues must be removed first, with `noQueues`. */
export function queues({ node, peers, rules }: Omit<NodeRules, 'others'>): string | null {
  const classes = peers.flatMap((peer, index) => {
    const own = rules.filter(({ from, to }) => from === node && to === peer.name);
    return queueOf(own, peer, classId(index));
  });
  if (classes.length === 0) return null;
  return [
    `tc qdisc add dev ${device} root handle 1: htb default ffff`,
    `tc class add dev ${device} parent 1: classid 1:ffff htb rate ${unlimited}`,
    ...classes,
  ].join(' && ');
}

/** The class of the receiver with this index among the peers. */
export function classId(index: number): string {
  return (index + 16).toString(16);
}

export const noQueues = `tc qdisc del dev ${device} root 2>/dev/null || true`;
export const showQueues = `{ tc -s class show dev ${device}; tc -s qdisc show dev ${device}; } 2>/dev/null || true`;

function queueOf(rules: readonly LinkRule[], { address, address6 }: Peer, id: string): string[] {
  const rateKbit = Math.min(...rules.map(rule => rule.rateKbit ?? Infinity));
  const delayMs = sum(rules.map(rule => rule.delayMs ?? 0));
  const jitterMs = sum(rules.map(rule => rule.jitterMs ?? 0));
  if (rateKbit === Infinity && delayMs + jitterMs === 0) return [];
  const rate = rateKbit === Infinity ? unlimited : `${rateKbit}kbit`;
  const filter = (match: string): string => `tc filter add dev ${device} parent 1: ${match} flowid 1:${id}`;
  // The delay is uniform in [delay, delay + jitter]; netem takes the middle and the distance to the ends.
  const delay = `netem delay ${delayMs + jitterMs / 2}ms ${jitterMs / 2}ms`;
  return [
    `tc class add dev ${device} parent 1: classid 1:${id} htb rate ${rate} ceil ${rate}`,
    filter(`protocol ip prio 1 u32 match ip dst ${address}/32`),
    ...(address6 === null ? [] : [filter(`protocol ipv6 prio 2 u32 match ip6 dst ${address6}/128`)]),
    ...(delayMs + jitterMs === 0 ? [] : [`tc qdisc add dev ${device} parent 1:${id} ${delay}`]),
  ];
}
