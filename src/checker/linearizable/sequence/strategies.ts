/**
 * The searches for queues and stacks that begin empty.
 */
import { never, type Subhistory } from '../../parts/subhistory.ts';
import type { Strategies } from '../search/strategy.ts';
import { BestFirst } from './best-first.ts';
import { QueueSpace } from './queue.ts';
import { Sequence } from './sequence.ts';
import { StackSpace } from './stack.ts';

export function queueStrategies(subhistory: Subhistory): Strategies {
  const space = new QueueSpace(new Sequence(subhistory, 'enqueue'));
  return infoCosts(subhistory).map(cost => () => new BestFirst(space, cost));
}

export function stackStrategies(subhistory: Subhistory): Strategies {
  const space = new StackSpace(new Sequence(subhistory, 'push'));
  return infoCosts(subhistory).map(cost => () => new BestFirst(space, cost));
}

function infoCosts(subhistory: Subhistory): readonly number[] {
  return subhistory.return.includes(never) ? [32, 8] : [0];
}
