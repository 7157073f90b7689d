/** Stories of the final reads. Every event takes 0.1 s. */
import { Story } from '../story.ts';

export const nodes = ['n1', 'n2', 'n3'];

/** The phases up to the final reads: healed at 0.1 s, final reads from 0.3 s. */
export function healed(workload = 'lww-map', names = nodes): Story {
  return new Story(workload, names).phase('main').phase('heal').phase('settle').phase('final-reads');
}

/** Each node is asked once, and returns one of the values. */
export function round(story: Story, ...values: readonly unknown[]): Story {
  for (const [index, output] of values.entries()) story.run(nodes[index] ?? null, 'get', { key: 'x', output });
  return story;
}
