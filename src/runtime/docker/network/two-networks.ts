/**
 * The network of a run with an overlay: packets between nodes go through the hub, packets of clients through the
 * network of the containers. Each rule is applied where the packets of its link pass.
 */
import { everyClient, type Link, type Network } from '../../cluster.ts';

export function twoNetworks({ between, clients }: Record<'between' | 'clients', Required<Network>>): Network {
  return {
    async apply(rules) {
      await Promise.all([between.apply(rules.filter(isOfNodes)), clients.apply(rules.filter(isOfClients))]);
    },
    counters: link => (isOfClients(link) ? clients : between).counters(link),
    async probe(links) {
      const open = await Promise.all([
        between.probe(links.filter(isOfNodes)),
        clients.probe(links.filter(isOfClients)),
      ]);
      const [ofNodes, ofClients] = [open[0].values(), open[1].values()];
      return links.map(link => (isOfClients(link) ? ofClients : ofNodes).next().value === true);
    },
  };
}

const isOfNodes = (link: Link): boolean => !isOfClients(link);

function isOfClients({ from, to }: Link): boolean {
  return from === everyClient || to === everyClient;
}
