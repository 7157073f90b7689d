/** What an audit knows about leaders before its first episode. */
import { countLeaders, type LeaderCount } from '../base/stakes.ts';
import type { Subject } from './subject.ts';

/** Undefined if the store can tell, but has not been asked. */
export function firstLeaders({ base, facts }: Subject): LeaderCount | undefined {
  if (facts?.roles) return countLeaders(facts.roles.map(({ leads }) => leads));
  return base.system.states?.includes('new-primary') === false ? 'unknown' : undefined;
}
