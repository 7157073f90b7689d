/**
 * What comes before and after the transactions of one chain. Two integers for each place of the line say it all: the last event of the
 * chain that leads there, and the first one that can be reached from there.
 */
import { countWhile } from '../../../base/bisect.ts';
import type { ChainCover } from './chain-cover.ts';

/** The events of a chain are numbered in their order. */
export class Reach {
  private readonly cover: ChainCover;
  private readonly perTransaction: 1 | 2;
  /** By place: number of the last event of the chain that comes before it, or is there; -1 when there is none. */
  private readonly last: Int32Array;
  /** By place: number of the first event of the chain that comes after it, or is there; `none` when there is none. */
  private readonly first: Int32Array;

  constructor(cover: ChainCover, perTransaction: 1 | 2) {
    this.cover = cover;
    this.perTransaction = perTransaction;
    this.last = new Int32Array(cover.graph.nodes);
    this.first = new Int32Array(cover.graph.nodes);
  }

  /** Only places from `from` to `to` will be asked about. */
  load(chain: number, from: number, to: number): void {
    const { last, first, perTransaction } = this;
    const { graph, chains, place } = this.cover;
    last.fill(-1, from, to + 1);
    first.fill(none, from, to + 1);
    const members = chains[chain]!;
    for (
      let rank = countWhile(members.length, each => place[(members[each]! + 1) * perTransaction - 1]! < from);
      rank < members.length;
      rank++
    ) {
      const begin = members[rank]! * perTransaction;
      if (place[begin]! > to) break;
      for (let phase = 0; phase < perTransaction; phase++) {
        const at = place[begin + phase]!;
        if (at >= from && at <= to) last[at] = first[at] = rank * perTransaction + phase;
      }
    }
    for (let at = from; at <= to; at++) {
      const event = last[at]!;
      if (event === -1) continue;
      for (let edge = graph.first[at]!; edge < graph.first[at + 1]!; edge++) {
        const next = graph.to[edge]!;
        if (last[next]! < event) last[next] = event;
      }
    }
    for (let at = to; at >= from; at--) {
      let event = first[at]!;
      for (let edge = graph.first[at]!; edge < graph.first[at + 1]!; edge++) {
        const next = graph.to[edge]!;
        if (next <= to && first[next]! < event) event = first[next]!;
      }
      first[at] = event;
    }
  }

  lastBefore(event: number): number {
    return this.last[this.cover.place[event]!]!;
  }

  firstAfter(event: number): number {
    return this.first[this.cover.place[event]!]!;
  }
}

const none = 2 ** 31 - 1;
