/**
 * Translates link rules into firewall rules for the kernel of one node: one table (`inet ordeal`), replaced in one
 * transaction.
 *
 * A rule is applied by the receiver, to packets that come from the sender's hardware address. So it holds for IPv4,
 * IPv6 and every protocol, in one direction only, and the sender learns nothing about it. Only packets from a node to
 * clients are dropped where they leave, because the client's machine is not ours to change.
 *
 * Counters are named objects and outlive the rules that use them. No other table is ever touched.
 */
import type { NodeName } from '../../../../base/names.ts';
import { everyClient, type LinkRule } from '../../../cluster.ts';

/** A container as the other nodes see it in the network. */
export interface Peer {
  readonly name: NodeName;
  /** Null in a routed network. There, senders are told apart by their addresses, and links of clients have no rules. */
  readonly mac: string | null;
  readonly address: string;
  readonly address6: string | null;
}

export interface NodeRules {
  readonly node: NodeName;
  /** All other nodes. */
  readonly peers: readonly Peer[];
  /** Supporting containers of the run, which must not be taken for clients. */
  readonly others: readonly Peer[];
  /** The rules of the whole cluster. Those of other nodes are ignored. */
  readonly rules: readonly LinkRule[];
}

/** UDP packets to this port measure whether a link is open. Nothing listens there (RFC 863: discard). */
export const probePort = 9;

export const table = 'inet ordeal';

/** A command for a shell that puts a ruleset in force. */
export function loadRules(rules: string): string {
  return `nft -f - <<'END'\n${rules}\nEND`;
}

/** The input of `nft -f -`. Equal rules give equal text. */
export function ruleset({ node, peers, others, rules }: NodeRules): string {
  const counters = [...peers.map(({ name }) => name), fromClients, toClients].flatMap(name => [
    `sent_${name}`,
    `dropped_${name}`,
    `probe_${name}`,
  ]);
  const members = [...peers, ...others];
  const macs = members.flatMap(({ mac }) => mac ?? []);
  const addresses = members.map(({ address }) => address);
  const addresses6 = members.flatMap(({ address6 }) => (address6 === null ? [] : [address6]));
  const between = (from: NodeName, to: NodeName): LinkRule[] =>
    rules.filter(rule => rule.from === from && rule.to === to);
  const toEveryClient = between(node, everyClient);
  const isRouted = macs.length < members.length;
  const incoming = [
    ...peers.flatMap(peer => sentBy(peer).flatMap(match => linkRules(between(peer.name, node), match, peer.name))),
    ...(isRouted
      ? []
      : linkRules(between(everyClient, node), `iifname "eth*" ${notOneOf('ether saddr', macs)}`, fromClients)),
  ];
  const outgoing = [
    ...linkRules(toEveryClient, `oifname "eth*" ${notOneOf('ip daddr', addresses)}`, toClients),
    ...linkRules(
      toEveryClient,
      `oifname "eth*" ${notOneOf('ip6 daddr', [...addresses6, 'fe80::/10', 'ff00::/8'])}`,
      toClients,
    ),
  ];
  return [
    `add table ${table}`,
    ...counters.map(name => `add counter ${table} ${name}`),
    `add chain ${table} incoming { type filter hook input priority -300; policy accept; }`,
    `add chain ${table} outgoing { type filter hook output priority -300; policy accept; }`,
    `flush chain ${table} incoming`,
    `flush chain ${table} outgoing`,
    ...incoming.map(rule => `add rule ${table} incoming ${rule}`),
    ...(isRouted ? [] : outgoing).map(rule => `add rule ${table} outgoing ${rule}`),
    '',
  ].join('\n');
}

function sentBy({ mac, address, address6 }: Peer): readonly string[] {
  if (mac !== null) return [`ether saddr ${mac}`];
  return [`ip saddr ${address}`, ...(address6 === null ? [] : [`ip6 saddr ${address6}`])];
}

/** The names under which packets from and to clients are counted. */
export const fromClients = 'from_clients';
export const toClients = 'to_clients';

/** Counts every packet that matches, does to it what the rules say, and counts and drops probes that are left. */
function linkRules(rules: readonly LinkRule[], match: string, name: string): string[] {
  return [
    `${match} counter name "sent_${name}"`,
    ...effects(rules, match, `counter name "dropped_${name}"`),
    `${match} udp dport ${probePort} counter name "probe_${name}" drop`,
  ];
}

function effects(rules: readonly LinkRule[], match: string, counted: string): string[] {
  const lines = rules.flatMap(({ loss, port }) =>
    loss === undefined ? [] : onPort(match, port).map(each => `${each} ${byChance(loss)} ${counted} drop`),
  );
  if (!rules.some(({ cut }) => cut)) return lines;
  if (!rules.some(({ reject }) => reject)) return [...lines, `${match} ${counted} drop`];
  return [
    ...lines,
    // Rejections themselves must pass, or the cut of the other direction would drop them. ICMP and ICMPv6 are given by
    // their numbers, because names need a file.
    `${match} tcp flags & rst == rst accept`,
    `${match} meta l4proto { 1, 58 } accept`,
    `${match} meta l4proto tcp ${counted} reject with tcp reset`,
    `${match} ${counted} reject with icmpx type port-unreachable`,
  ];
}

/** nftables rejects a bound that the random number cannot reach. */
function byChance(probability: number): string {
  const parts = Math.round(probability * 1_000_000);
  return parts < 1_000_000 ? `numgen random mod 1000000 < ${parts}` : '';
}

/** No packet matches twice. 6 and 17 are TCP and UDP. */
function onPort(match: string, port: number | undefined): readonly string[] {
  if (port === undefined) return [match];
  return [`th dport ${port}`, `th dport != ${port} th sport ${port}`].map(
    ports => `${match} meta l4proto { 6, 17 } ${ports}`,
  );
}

/** The kernel refuses an empty set, which a cluster of one node has. */
function notOneOf(field: string, values: readonly string[]): string {
  return values.length === 0 ? '' : `${field} != { ${values.join(', ')} }`;
}
