/**
 * What was never tested: for each system, its workloads by the faults that it could have had, by the role of the node that is hit.
 *
 * How it can mislead: a gap may be one on purpose. Not every system promises to survive every fault.
 */
import { present } from '../../base/assert.ts';
import { groupBy } from '../../base/group-by.ts';
import type { HitRole } from '../../history/event.ts';
import type { Tested, TestedFault } from './data.ts';
import type { ReadRun, Reach } from './read-run.ts';

/** A nemesis that has one kind of fault. */
export interface FaultOffer {
  readonly nemesis: string;
  readonly kind: string;
  /** As the nemesis names them: `primaries`, `one`. Empty for a fault that hits no node. */
  readonly targets: readonly string[];
}

/** What a cluster can have. */
export type FaultOffers = (cluster: Pick<Reach, 'nodes' | 'capabilities'>) => readonly FaultOffer[];

/** Leaves out systems with a planted bug, and runs that have not recorded what they could do. */
export function testedBySystem(runs: readonly ReadRun[], offers: FaultOffers): readonly Tested[] {
  const known = runs.filter(({ about, reach }) => reach && !about.planted);
  return Array.from(
    groupBy(known, ({ about }) => about.system),
    ([system, own]) => {
      const reaches = own.map(({ reach }) => present(reach));
      const last = present(reaches.at(-1));
      // A run that came to no verdict has tested nothing.
      const hits = own.flatMap(({ verdict, reach }) =>
        ['pass', 'fail', 'limit'].includes(verdict)
          ? present(reach).hits.map(hit => ({ ...hit, workload: present(reach).workload }))
          : [],
      );
      const hasRoles = last.nodes.length > 1 && reaches.some(({ tellsRoles }) => tellsRoles);
      const faults = [...groupBy(offers(last), ({ kind }) => kind)].flatMap(([kind, offered]) => {
        const roles: readonly HitRole[] =
          hasRoles && offered.some(({ targets }) => targets.length > 0) ? ['leader', 'follower'] : ['any'];
        return roles.flatMap((role): readonly TestedFault[] => {
          const nemesis = bestFor(role, offered);
          const same = hits.filter(hit => hit.kind === kind && (role === 'any' || hit.role === role));
          const counts = last.workloads.map(name => same.filter(({ workload }) => workload === name).length);
          return nemesis === undefined ? [] : [{ kind, role, nemesis, runs: counts }];
        });
      });
      return { system, command: last.command, workloads: last.workloads, faults };
    },
  ).toSorted((left, right) => (left.system < right.system ? -1 : 1));
}

/** Targets that hit a node in this role, the most certain first. */
const targetsFor: Readonly<Record<HitRole, readonly string[]>> = {
  leader: ['primaries', 'one', 'all'],
  follower: ['followers', 'one', 'all'],
  any: ['one', 'all'],
};

/** Among equally good ones, the one with the shortest name is the plainest. */
function bestFor(role: HitRole, offered: readonly FaultOffer[]): string | undefined {
  const plainest = offered.toSorted((left, right) => left.nemesis.length - right.nemesis.length);
  const aimed = targetsFor[role].flatMap(target => plainest.filter(({ targets }) => targets.includes(target)));
  return (aimed[0] ?? (role === 'any' ? plainest[0] : undefined))?.nemesis;
}
